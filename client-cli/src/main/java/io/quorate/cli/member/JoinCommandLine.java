package io.quorate.cli.member;

import io.quorate.client.MemberStatus.Peer;
import io.quorate.client.Standby;
import io.quorate.wire.Address;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Makes the command line that starts a new member. It gives the addresses for peers and clients,
 * because kvd's defaults work on one machine only.
 */
final class JoinCommandLine {

    /** The default ports, in case no member shows others. */
    private static final int CLIENT_PORT = 7101;

    private static final int PEER_PORT = 7201;

    /** The offset from a node's client port to its HTTP port. */
    private static final int HTTP_DISTANCE = 200;

    private static final int PORT_MAX = 65_535;

    /** The site of nodes that name none. A sole survivor records it even without other sites. */
    private static final String DEFAULT_SITE = "default";

    private JoinCommandLine() {}

    /**
     * The kvd command line for a new member.
     *
     * @param peer the address at which the other members reach the node
     * @param members the current members, whose ports serve as an example
     */
    static String command(String name, Address peer, List<Peer> members) {
        List<Peer> known =
                members.stream()
                        .filter(member -> Address.isValid(member.clientAddress()))
                        .filter(member -> !member.id().equals(name))
                        .toList();
        int port = clientPort(peer, known);
        var text = new StringBuilder("kvd --id ").append(name);
        text.append(" --join ")
                .append(known.stream().map(Peer::clientAddress).collect(Collectors.joining(",")));
        text.append(" --peer-listen ").append(peer);
        text.append(" --client-listen ").append(new Address(peer.host(), port));
        if (members.stream()
                .anyMatch(member -> isOnSameHost(peer, member) && !isIt(name, member))) {
            text.append(" --http-listen 127.0.0.1:").append((port + HTTP_DISTANCE) % PORT_MAX);
        }
        return text.toString();
    }

    /**
     * The {@code --site} flag; empty if the members name no sites. Without the flag, the node would
     * form a site of its own. If the cluster has a standby timeout, losing that one node would then
     * stop the cluster.
     */
    static String siteFlag(List<Standby.Site> sites, Predicate<Standby.Site> isOfNode) {
        if (sites.stream().allMatch(site -> site.name().equals(DEFAULT_SITE))) return "";
        return " --site "
                + sites.stream()
                        .filter(isOfNode)
                        .map(Standby.Site::name)
                        .findFirst()
                        .orElse("SITE");
    }

    /**
     * The client port: at the same offset from the peer port as on other members, or the next free.
     */
    private static int clientPort(Address peer, List<Peer> known) {
        Optional<Peer> example =
                known.stream().filter(member -> Address.isValid(member.peerAddress())).findFirst();
        int distance =
                example.map(
                                member ->
                                        Address.parse(member.clientAddress()).port()
                                                - Address.parse(member.peerAddress()).port())
                        .orElse(CLIENT_PORT - PEER_PORT);
        Set<Integer> taken =
                known.stream()
                        .map(member -> Address.parse(member.clientAddress()))
                        .filter(address -> address.host().equals(peer.host()))
                        .map(Address::port)
                        .collect(Collectors.toSet());
        int port = peer.port() + distance;
        if (port < 1 || port > PORT_MAX || port == peer.port()) port = CLIENT_PORT;
        while (taken.contains(port) || port == peer.port()) port++;
        return port;
    }

    private static boolean isIt(String name, Peer member) {
        return member.id().equals(name);
    }

    /** Whether a member runs on the same machine, as far as addresses tell. */
    private static boolean isOnSameHost(Address peer, Peer member) {
        return Address.isValid(member.peerAddress())
                && Address.parse(member.peerAddress()).host().equals(peer.host());
    }
}
