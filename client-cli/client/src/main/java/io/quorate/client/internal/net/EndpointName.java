package io.quorate.client.internal.net;

import io.quorate.wire.Address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Resolves one endpoint's host name, for all connections to that endpoint. After an address has
 * failed, all later lookups bypass the JVM's DNS cache, which may still hold that address. Safe to
 * share between threads.
 */
final class EndpointName {

    private final Links links;
    private volatile boolean bypassesCache;

    EndpointName(Links links) {
        this.links = links;
    }

    /** The addresses of a name, the best first. May block. */
    List<InetAddress> find(Address name) throws UnknownHostException {
        HostNames hostNames = links.settings.hostNames();
        List<InetAddress> found =
                bypassesCache ? hostNames.findAnew(name.host()) : hostNames.find(name.host());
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
        bypassesCache = true;
    }
}
