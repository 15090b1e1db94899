package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.Sites;
import io.quorate.replica.api.Failure;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Exchanges heartbeats with the other nodes, to track their lag and liveness.
 *
 * <p>The heartbeats also carry leases, which keep two sites from serving at once. A lease lasts for
 * the configured standby timeout. By echoing a heartbeat, a node grants the sender a lease: it
 * promises to support no site promotion until the lease expires. A node serves only while it holds
 * leases from a majority of each site.
 */
final class SiteMonitor {

    /** A duration measured by another node is multiplied by this, to allow for clock drift. */
    private static final double TRUSTED_SHARE = 0.8;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** What this node knows of another. Times are on this node's clock. */
    private static final class Peer {
        StandbyMessage.Heartbeat last;
        long echoedNanos = Long.MIN_VALUE;
        long heardNanos;
        long leaseEndNanos = Long.MIN_VALUE;
        SortedMap<GroupId, Long> asOfNanos = new TreeMap<>();

        StandbyMessage.Echo echo(long nowNanos, long grantNanos) {
            return new StandbyMessage.Echo(last.sent(), nowNanos - heardNanos, grantNanos);
        }
    }

    private final StandbyContext context;
    private final SortedMap<NodeId, Peer> peers = new TreeMap<>();
    private final long startNanos;
    private long grantEndNanos;

    SiteMonitor(StandbyContext context) {
        this.context = context;
        startNanos = context.host.nowNanos();
        // A restart forgets granted leases, so assume that this node has just granted one.
        grantEndNanos = startNanos + context.host.storedDirectory().sites().timeoutNanos();
    }

    /**
     * Sends a heartbeat, which normally grants the peer a lease. It grants none if the peer has
     * missed a site promotion. It also grants none if this node is frozen for a promotion, or is
     * fenced (serves only eventual reads).
     */
    void send(long nowNanos, NodeId to, long epoch, StandbyMessage.Mode mode) {
        Sites stored = context.host.storedDirectory().sites();
        boolean grants =
                mode == StandbyMessage.Mode.ACTIVE
                        && last(to).stream().allMatch(its -> its.epoch() >= epoch);
        long grantNanos = grants ? stored.timeoutNanos() : 0;
        if (grantNanos > 0) grantEndNanos = Math.max(grantEndNanos, nowNanos + grantNanos);
        Optional<StandbyMessage.Echo> echo =
                Optional.ofNullable(peers.get(to)).map(peer -> peer.echo(nowNanos, grantNanos));
        SortedMap<GroupId, Long> lags = new TreeMap<>();
        for (GroupId group : context.groups.keySet())
            lagMillis(nowNanos, context.self, group).ifPresent(lag -> lags.put(group, lag));
        var sent = new StandbyMessage.Stamp(context.config.process(), nowNanos);
        context.send(
                to, new StandbyMessage.Heartbeat(sent, echo, stored.version(), epoch, mode, lags));
    }

    /** Handles a heartbeat. Returns whether its sender just started and needs a prompt reply. */
    boolean receive(long nowNanos, NodeId from, StandbyMessage.Heartbeat heartbeat) {
        Peer peer = peers.computeIfAbsent(from, _ -> new Peer());
        boolean isNew =
                peer.last == null || peer.last.sent().process() != heartbeat.sent().process();
        if (!isNew && heartbeat.sent().nanos() < peer.last.sent().nanos()) return false;
        peer.last = heartbeat;
        peer.heardNanos = nowNanos;
        heartbeat
                .echo()
                .filter(echo -> echo.sent().process() == context.config.process())
                .ifPresent(echo -> confirmed(peer, echo));
        return isNew;
    }

    private void confirmed(Peer peer, StandbyMessage.Echo echo) {
        long sentNanos = echo.sent().nanos();
        peer.echoedNanos = Math.max(peer.echoedNanos, sentNanos);
        long leaseEndNanos = sentNanos + (long) (TRUSTED_SHARE * echo.grantNanos());
        // Ignore the peer's lease if the peer knows a newer assignment of nodes to sites. With its
        // older assignment, this node might count a site's majority wrongly.
        if (peer.last.sitesVersion() <= context.sites().version())
            peer.leaseEndNanos = Math.max(peer.leaseEndNanos, leaseEndNanos);
        long echoedNanos = sentNanos + (long) (TRUSTED_SHARE * echo.heldNanos());
        SortedMap<GroupId, Long> lags = peer.last.lagMillis();
        lags.forEach(
                (group, lag) -> peer.asOfNanos.put(group, echoedNanos - lag * NANOS_PER_MILLI));
        peer.asOfNanos
                .keySet()
                .removeIf(group ->
                        !context.groups.containsKey(group)
                                && context.host.directory().replicasOf(group).isEmpty());
    }

    /** Forgets the peers that are down and not in the given set. */
    void retain(long nowNanos, Set<NodeId> nodes) {
        peers.keySet().removeIf(node -> !nodes.contains(node) && !isUp(nowNanos, node));
    }

    /** A lease that lets this node serve until {@code endNanos}, granted by a site's majority. */
    record Lease(String site, long endNanos) {

        /** The error with which this node refuses requests once this lease has expired. */
        Failure.Fenced expiry() {
            String why = "no majority of site " + site + " has answered it";
            return new Failure.Fenced(
                    "has stopped, because " + why + " within the standby timeout");
        }
    }

    /**
     * To serve requests, this node needs leases from a majority of the members of each site.
     * Returns the lease of the site whose majority expires first. Empty if the standby timeout is
     * off or there is only one site.
     */
    Optional<Lease> lease() {
        Sites sites = context.sites();
        if (sites.timeoutNanos() == 0 || !sites.areSeveral()) return Optional.empty();
        return sites.names().stream()
                .map(site -> new Lease(site, ofMajority(sites.members(site), this::leaseEndNanos)))
                .min(Comparator.comparingLong(Lease::endNanos));
    }

    private long leaseEndNanos(NodeId node) {
        if (node.equals(context.self)) return Long.MAX_VALUE;
        return peers.containsKey(node) ? peers.get(node).leaseEndNanos : Long.MIN_VALUE;
    }

    /** Given a time for each of some nodes, the latest time that a majority has reached. */
    private static long ofMajority(Set<NodeId> nodes, ToLongFunction<NodeId> time) {
        long[] times = nodes.stream().mapToLong(time).sorted().toArray();
        return times.length == 0 ? Long.MIN_VALUE : times[(times.length - 1) / 2];
    }

    /**
     * Whether all leases that this node has granted in its heartbeats have expired. Until they
     * have, this node must not take part in promoting a standby site.
     */
    boolean haveGrantsEnded(long nowNanos) {
        return nowNanos >= grantEndNanos;
    }

    /** A node's lag in a group, in ms, if known. Its disk has every write older than this lag. */
    Optional<Long> lagMillis(long nowNanos, NodeId node, GroupId group) {
        return lagMillis(nowNanos, asOfNanos(node, group));
    }

    /**
     * A site's replication lag in a group, in milliseconds; empty if unknown. A majority of the
     * site's replicas has every write that is older than this lag.
     */
    Optional<Long> lagMillis(long nowNanos, String site, GroupId group) {
        return lagMillis(
                nowNanos, ofMajority(context.holders(site, group), node -> asOfNanos(node, group)));
    }

    private static Optional<Long> lagMillis(long nowNanos, long asOfNanos) {
        if (asOfNanos == Long.MIN_VALUE) return Optional.empty();
        return Optional.of(Math.ceilDiv(Math.max(0, nowNanos - asOfNanos), NANOS_PER_MILLI));
    }

    private long asOfNanos(NodeId node, GroupId group) {
        if (node.equals(context.self)) {
            StandbyContext.Group own = context.groups.get(group);
            return own == null ? Long.MIN_VALUE : own.lag().asOfNanos().orElse(Long.MIN_VALUE);
        }
        Peer peer = peers.get(node);
        return peer == null ? Long.MIN_VALUE : peer.asOfNanos.getOrDefault(group, Long.MIN_VALUE);
    }

    boolean isUp(long nowNanos, NodeId node) {
        return node.equals(context.self) || (peers.containsKey(node) && !isSilent(nowNanos, node));
    }

    /** Whether a peer's heartbeat is overdue. If none ever came, counts from this node's start. */
    boolean isSilent(long nowNanos, NodeId node) {
        long heardNanos = peers.containsKey(node) ? peers.get(node).heardNanos : startNanos;
        return nowNanos - heardNanos > context.config.silenceNanos();
    }

    /**
     * Whether a peer acknowledged a heartbeat that was sent after {@code sinceNanos}. If so, the
     * peer has also received all messages sent before that heartbeat.
     */
    boolean hasEchoed(NodeId node, long sinceNanos) {
        return peers.containsKey(node) && peers.get(node).echoedNanos > sinceNanos;
    }

    Optional<StandbyMessage.Heartbeat> last(NodeId node) {
        return Optional.ofNullable(peers.get(node)).map(peer -> peer.last);
    }

    /** Whether a node has persisted this version of the site assignments. */
    boolean hasStored(NodeId node, long version) {
        // No sites are configured yet. Return true only for this node, so that the first site
        // assignment lists this node alone. Other nodes are added only after they have stored the
        // assignment, which includes the standby timeout. That way, a node knows the timeout before
        // it counts toward its site's majority.
        if (version == Sites.NONE.version()) return node.equals(context.self);
        if (node.equals(context.self))
            return context.host.storedDirectory().sites().version() >= version;
        return last(node).filter(heartbeat -> heartbeat.sitesVersion() >= version).isPresent();
    }
}
