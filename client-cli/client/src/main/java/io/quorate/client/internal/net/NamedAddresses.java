package io.quorate.client.internal.net;

import io.quorate.client.core.Routing;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Maps each address back to the DNS name it came from, for names that cover several members. TLS
 * verifies certificates against that name, because the user never gave the addresses. Owned by the
 * event loop.
 */
public final class NamedAddresses {

    /** The most addresses kept. The routing table has forgotten older ones by then. */
    private static final int ADDRESSES_MAX = 4 * Routing.ADDRESSES_MAX;

    private final Map<String, String> names = new LinkedHashMap<>();

    /** Records the name that an address came from. Both are host:port. */
    public void add(String address, String name) {
        names.remove(address);
        names.put(address, name);
        if (names.size() > ADDRESSES_MAX) names.remove(names.keySet().iterator().next());
    }

    public Optional<String> nameOf(String address) {
        return Optional.ofNullable(names.get(address));
    }
}
