package io.quorate.peer;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.peer.v1.Hello;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.replica.node.IncarnationCheck;

import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Introduces this node to its peers, and decides which peers it accepts.
 *
 * @param status what this node's consensus engine knows of the members
 * @param clusterVersion the version that every member has to support
 * @param isRemovalApplied whether this node's state shows a node's removal. That also holds while
 *     the engine's membership is a later one that is not committed
 * @param isStillNeeded whether to accept a node that was removed from the cluster, for example
 *     because another consensus group still has it as a member
 */
record Handshake(
        LocalNodeInfo self,
        Supplier<EngineStatus> status,
        IntSupplier clusterVersion,
        IncarnationCheck.PeerIncarnations known,
        Predicate<NodeId> isRemovalApplied,
        Predicate<NodeId> isStillNeeded) {

    private static final int PROTOCOL = 1;

    /**
     * The suffix of the error that refuses a known node id whose data directory was replaced. All
     * releases send and match this exact text.
     */
    private static final String WITHOUT_ITS_DATA =
            "a member without its data may not come back under its old id";

    private static final String WAS_REMOVED =
            "was removed from this cluster, and ids are never used again";

    /** The refusal of a node of another cluster or engine. All releases send these words. */
    private static final Pattern OTHER_CLUSTER =
            Pattern.compile("\\S+ (belongs to cluster|runs engine) ");

    /** The trailer of a refusal by a node that holds no data. Releases before 0.5.0 omit it. */
    static final Metadata.Key<String> HOLDS_NO_DATA =
            Metadata.Key.of("quorate-holds-no-data", Metadata.ASCII_STRING_MARSHALLER);

    Hello helloTo(NodeId peer) {
        return Hello.newBuilder()
                .setProtocol(PROTOCOL)
                .setClusterId(self.clusterId())
                .setFrom(self.node().name())
                .setTo(peer.name())
                .setIncarnation(self.incarnation())
                .setClientAddress(self.clientAddress())
                .setPeerAddress(self.peerAddress())
                .setVersion(self.version())
                .setEngine(self.engine())
                .setClusterVersion(ClusterVersion.NEWEST)
                .setZone(self.zone())
                .setHost(self.host())
                .setSite(self.site())
                .putAllEtcdAddresses(self.etcdAddresses())
                .setStoresMax(self.capacity().stores())
                .setStoresLimitedBy(self.capacity().limitedBy())
                .build();
    }

    /** The highest cluster version that the sender of a hello supports. */
    static int clusterVersion(Hello hello) {
        return Math.max(hello.getClusterVersion(), ClusterVersion.FIRST);
    }

    PeerWelcome welcome() {
        return PeerWelcome.newBuilder()
                .setIncarnation(self.incarnation())
                .setClientAddress(self.clientAddress())
                .setVersion(self.version())
                .build();
    }

    PeerWelcome pong(NodeId to, long ping) {
        var pong = PeerWelcome.newBuilder().setPong(ping).setWallMicros(PeerClocks.wallMicros());
        if (isRemoved(to)) {
            for (Member member : status.get().members().members())
                pong.putMembers(member.id().name(), member.address());
        }
        return pong.build();
    }

    /** Why a hello is refused, as a sentence for the logs of both nodes. */
    Optional<String> whyNotWelcome(Hello hello) {
        if (hello.getProtocol() != PROTOCOL) {
            return Optional.of(
                    "%s speaks peer protocol %s, not %s"
                            .formatted(self.node(), PROTOCOL, hello.getProtocol()));
        }
        if (hello.getClusterId() != self.clusterId()) {
            return Optional.of(
                    ("%s belongs to cluster %016x, not to %016x: do both nodes have the same"
                                            + " --initial-cluster?")
                                    .formatted(self.node(), self.clusterId(), hello.getClusterId())
                            + lostDiskOfNonMember(hello).map(why -> " " + why).orElse(""));
        }
        if (!hello.getTo().equals(self.node().name())) {
            return Optional.of(
                    "the node at this address is %s, not '%s'"
                            .formatted(self.node(), hello.getTo()));
        }
        if (!hello.getEngine().equals(self.engine())) {
            return Optional.of(
                    "%s runs engine '%s', not '%s'"
                            .formatted(self.node(), self.engine(), hello.getEngine()));
        }
        if (clusterVersion(hello) < clusterVersion.getAsInt()) {
            return Optional.of(
                    ("release %s supports clusters up to version %d, and this cluster has version"
                                    + " %d: install a newer release")
                            .formatted(
                                    hello.getVersion(),
                                    clusterVersion(hello),
                                    clusterVersion.getAsInt()));
        }
        if (!NodeId.isValid(hello.getFrom())) return Optional.of("this id is invalid");
        if (!Zones.isName(hello.getZone())) return Optional.of("this zone is invalid");
        if (!Zones.isName(hello.getHost())) return Optional.of("this host is invalid");
        if (!Zones.isName(hello.getSite())) return Optional.of("this site is invalid");
        NodeId from = new NodeId(hello.getFrom());
        if (from.equals(self.node())) return Optional.of("two nodes have the id '" + from + "'");
        if (isRemoved(from) && !isStillNeeded.test(from)) {
            return Optional.of("'" + from + "' " + WAS_REMOVED);
        }
        long incarnation = hello.getIncarnation();
        if (incarnation == 0) return Optional.of("the hello names no data directory");
        try {
            return IncarnationCheck.conflictingIncarnation(
                            status.get().members(), from, incarnation, known)
                    .map(before -> lostDiskMessage(from, before, incarnation));
        } catch (UncheckedIOException failed) {
            return Optional.of(
                    "%s cannot store that it met '%s': %s"
                            .formatted(self.node(), from, failed.getCause().getMessage()));
        }
    }

    /**
     * Recognizes a member that lost its disk, although it reports another cluster id, and returns
     * the "lost its disk" refusal. The peer must have that member's name and address. This happens
     * in a restored cluster, whose id is derived from the backup: a member that restarts on an
     * empty disk lacks the backup, and so computes a different id.
     */
    private Optional<String> lostDiskOfNonMember(Hello hello) {
        if (!hello.getTo().equals(self.node().name()) || !NodeId.isValid(hello.getFrom()))
            return Optional.empty();
        var from = new NodeId(hello.getFrom());
        Members members = status.get().members();
        return members.find(from)
                .filter(member -> member.address().equals(hello.getPeerAddress()))
                .flatMap(_ -> IncarnationCheck.conflictInLog(members, from, hello.getIncarnation()))
                .map(before -> lostDiskMessage(from, before, hello.getIncarnation()));
    }

    /** Whether a peer's refusal says that this node has lost its disk (data directory). */
    static boolean isLostDisk(String reason) {
        return reason.endsWith(WITHOUT_ITS_DATA);
    }

    /** Whether a refusal comes from a node of another cluster that may hold data. */
    static boolean isOtherClusterWithData(String reason, Throwable refusal) {
        Metadata trailers = Status.trailersFromThrowable(refusal);
        return OTHER_CLUSTER.matcher(reason).lookingAt()
                && (trailers == null || !trailers.containsKey(HOLDS_NO_DATA));
    }

    /** Whether a peer refused this node because the node was removed from the cluster. */
    static boolean isRemoval(String reason) {
        return reason.endsWith(WAS_REMOVED);
    }

    /** Whether a node's removal is committed. False for an unknown node: it may be a new member. */
    private boolean isRemoved(NodeId node) {
        EngineStatus now = status.get();
        return now.members().isRemoved(node)
                && (now.commitIndex() >= now.membersIndex() || isRemovalApplied.test(node));
    }

    private static String lostDiskMessage(NodeId peer, long before, long now) {
        return "%s had data directory %016x, and now has %016x: %s"
                .formatted(peer, before, now, WITHOUT_ITS_DATA);
    }
}
