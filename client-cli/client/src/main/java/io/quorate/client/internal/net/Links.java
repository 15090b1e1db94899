package io.quorate.client.internal.net;

import io.grpc.ClientInterceptor;
import io.quorate.client.core.Endpoint;
import io.quorate.client.core.Routing;
import io.quorate.client.internal.loop.ClientLoop;
import io.quorate.wire.Address;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** All connections of one client, by endpoint. Owned by the event loop. */
public final class Links {

    /**
     * The size limit of {@link #names}, which maps IP addresses to DNS names. It is well above the
     * size of the client's endpoint table, so the oldest entries are unused and safe to evict.
     */
    private static final int NAMES_MAX = 4 * Routing.ADDRESSES_MAX;

    final ClientSettings settings;
    final ClientLoop loop;
    final Routing routing;

    /** The user's interceptors, wrapped so that they never throw. */
    final List<ClientInterceptor> interceptors;

    /** The addresses that were last logged as unreachable. Shared between threads. */
    final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    /**
     * The DNS name from which each IP address was resolved, for names that cover several members.
     * TLS checks a member's certificate against that name, since it is what the user configured.
     */
    final Map<String, String> names = new LinkedHashMap<>();

    private final EndpointLinks[] byIndex = new EndpointLinks[Routing.ADDRESSES_MAX];

    /** Takes group 1's {@code routing}, whose endpoint table all groups share. */
    public Links(ClientSettings settings, ClientLoop loop, Routing routing) {
        this.settings = settings;
        this.loop = loop;
        this.routing = routing;
        this.interceptors = GuardedCall.around(settings.interceptors(), loop::executeLater);
    }

    /**
     * The connections to an endpoint. If the endpoint has replaced another address in the endpoint
     * table, the connections to the old address are retired.
     */
    public EndpointLinks to(Endpoint endpoint) {
        EndpointLinks known = byIndex[endpoint.index()];
        if (known != null) {
            if (known.endpoint.address().equals(endpoint.address())) return known;
            known.retire();
            unreachable.remove(known.endpoint.address());
        }
        byIndex[endpoint.index()] = new EndpointLinks(this, endpoint);
        return byIndex[endpoint.index()];
    }

    /** Adds as endpoints the addresses of a DNS name that resolves to several members. */
    void resolved(Address name, List<String> addresses) {
        for (String address : addresses) {
            routing.alsoGiven(address);
            boolean isConfigured =
                    routing.configured().stream().anyMatch(its -> its.address().equals(address));
            if (settings.tls().isEmpty() || isConfigured) continue;
            names.remove(address);
            names.put(address, name.toString());
            if (names.size() > NAMES_MAX) names.remove(names.keySet().iterator().next());
        }
    }

    public void close() {
        for (EndpointLinks toOne : byIndex) {
            if (toOne != null) toOne.close();
        }
    }
}
