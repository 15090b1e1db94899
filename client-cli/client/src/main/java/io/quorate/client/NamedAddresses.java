package io.quorate.client;

import io.quorate.client.core.Routing;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The name behind each address that the client has from a name of several members. Their
 * certificates need only that name, because the user has never named the addresses. Owned by the
 * event loop.
 */
final class NamedAddresses {

    /** The routing has forgotten older addresses by then. */
    private static final int ADDRESSES_MAX = 4 * Routing.ADDRESSES_MAX;

    private final Map<String, String> names = new LinkedHashMap<>();

    /** Both are host:port. */
    void add(String address, String name) {
        names.remove(address);
        names.put(address, name);
        if (names.size() > ADDRESSES_MAX) names.remove(names.keySet().iterator().next());
    }

    Optional<String> nameOf(String address) {
        return Optional.ofNullable(names.get(address));
    }
}
