package io.quorate.client.internal.net;

import io.quorate.wire.Address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Looks up the name of one endpoint for all its links. Once an address has failed, it always
 * bypasses the JVM's cache, which may still hold that address. Safe to share between threads.
 */
public final class EndpointName implements GrpcNameResolver.Names {

    private final HostNames hostNames;
    private final BiConsumer<Address, List<String>> severalMembers;
    private volatile boolean bypassesCache;

    /**
     * @param severalMembers called with a name that resolves to several members, and their
     *     addresses
     */
    public EndpointName(HostNames hostNames, BiConsumer<Address, List<String>> severalMembers) {
        this.hostNames = hostNames;
        this.severalMembers = severalMembers;
    }

    @Override
    public List<InetAddress> find(Address name) throws UnknownHostException {
        List<InetAddress> found =
                bypassesCache ? hostNames.findAnew(name.host()) : hostNames.find(name.host());
        // Count one address family only: a dual-stack member has an address in each.
        List<String> members =
                found.stream()
                        .filter(each -> each.getClass() == found.get(0).getClass())
                        .map(each -> new Address(each.getHostAddress(), name.port()).toString())
                        .collect(Collectors.toUnmodifiableList());
        if (members.size() > 1) severalMembers.accept(name, members);
        return found;
    }

    @Override
    public void bypassCache() {
        bypassesCache = true;
    }
}
