package io.quorate.client.internal.net;

import io.quorate.wire.Address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Resolves an endpoint's host name for one channel. After an address has failed, all later lookups
 * bypass the JVM's DNS cache, which may still hold that address. Safe to share between threads.
 */
final class EndpointName {

    private final Links links;
    private final AtomicBoolean bypassesCache;
    private volatile List<InetAddress> last = List.of();

    /** All channels to one endpoint share {@code bypassesCache}. */
    EndpointName(Links links, AtomicBoolean bypassesCache) {
        this.links = links;
        this.bypassesCache = bypassesCache;
    }

    /**
     * The addresses of a name, the best first, or its last known ones if the lookup fails. If gRPC
     * saw the error, it would close a healthy connection, or have no address to reconnect to. May
     * block.
     */
    List<InetAddress> find(Address name) throws UnknownHostException {
        try {
            last = lookUp(name);
        } catch (UnknownHostException | RuntimeException unknown) {
            if (last.isEmpty()) throw unknown;
        }
        return last;
    }

    private List<InetAddress> lookUp(Address name) throws UnknownHostException {
        HostNames hostNames = links.settings.hostNames();
        List<InetAddress> found =
                bypassesCache.get() ? hostNames.findAnew(name.host()) : hostNames.find(name.host());
        // Use one IP version only, or a member with both IPv4 and IPv6 would count twice.
        List<String> members =
                found.stream()
                        .filter(each -> each.getClass() == found.get(0).getClass())
                        .map(each -> new Address(each.getHostAddress(), name.port()).toString())
                        .toList();
        if (members.size() > 1) links.loop.execute(() -> links.resolved(name, members));
        return found;
    }

    /** Bypasses DNS caches from now on, because an address of the name has stopped answering. */
    void bypassCache() {
        bypassesCache.set(true);
    }
}
