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
 * Makes the command line that starts a new member. The command sets the peer and client addresses
 * explicitly, because kvd's defaults work only if all members are on one machine.
 */
final class JoinCommandLine {

    /** kvd's default client port, used if none can be derived from the members' addresses. */
    private static final int CLIENT_PORT = 7101;

    private static final int PEER_PORT = 7201;

    /** The offset from a node's client port to its HTTP port. */
    private static final int HTTP_DISTANCE = 200;

    private static final int PORT_MAX = 65_535;

    /**
     * The site (data center) of a node started without {@code --site}. If this is a cluster's only
     * site, the cluster is treated as using no sites. A cluster without sites can report this name
     * after a recovery with {@code kvd --sole-survivor}.
     */
    private static final String DEFAULT_SITE = "default";

    private JoinCommandLine() {}

    /**
     * The kvd command line for a new member, whose address for other members is {@code peer}. The
     * new member's client and HTTP ports follow the pattern of the current members' ports.
     */
    static String command(String name, Address peer, List<Peer> members) {
        List<Peer> others = members.stream().filter(member -> !member.id().equals(name)).toList();
        List<Peer> known =
                others.stream().filter(member -> Address.isValid(member.clientAddress())).toList();
        int port = clientPort(peer, known);
        String join = known.stream().map(Peer::clientAddress).collect(Collectors.joining(","));
        String command =
                "kvd --id %s --join %s --peer-listen %s --client-listen %s"
                        .formatted(name, join, peer, new Address(peer.host(), port));
        if (others.stream().noneMatch(member -> isOnSameHost(peer, member))) return command;
        int http = port + HTTP_DISTANCE <= PORT_MAX ? port + HTTP_DISTANCE : port - HTTP_DISTANCE;
        return command + " --http-listen 127.0.0.1:" + http;
    }

    /**
     * The {@code --site} (data center) flag for a new node; empty if the cluster uses no sites.
     *
     * <p>Without the flag, the new node would be the only member of a separate site. That is
     * dangerous with {@code --standby-timeout}, which makes the cluster wait for a majority in
     * every site: if the new node failed, the whole cluster would stop.
     */
    static String siteFlag(List<Standby.Site> sites, Predicate<Standby.Site> isOfNode) {
        if (sites.stream().allMatch(site -> site.name().equals(DEFAULT_SITE))) return "";
        Optional<Standby.Site> site = sites.stream().filter(isOfNode).findFirst();
        return " --site " + site.map(Standby.Site::name).orElse("SITE");
    }

    /**
     * Chooses a new node's client port, at the same offset from its peer port as on an existing
     * member. If a member on the same host already uses that client port, takes the next free port.
     */
    private static int clientPort(Address peer, List<Peer> known) {
        Optional<Peer> example =
                known.stream().filter(member -> Address.isValid(member.peerAddress())).findFirst();
        int distance = example.map(JoinCommandLine::portDistance).orElse(CLIENT_PORT - PEER_PORT);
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

    private static int portDistance(Peer member) {
        return Address.parse(member.clientAddress()).port()
                - Address.parse(member.peerAddress()).port();
    }

    /**
     * Whether the member runs on the same host as {@code peer}, judging by their peer addresses.
     */
    private static boolean isOnSameHost(Address peer, Peer member) {
        return Address.isValid(member.peerAddress())
                && Address.parse(member.peerAddress()).host().equals(peer.host());
    }
}
