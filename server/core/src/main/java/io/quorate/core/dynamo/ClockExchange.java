package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingStatus;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The first step of anti-entropy: exchanges clock reports (which writes a replica has seen) with
 * each peer, at every tick until the two agree.
 */
final class ClockExchange {

    /**
     * The delay before an extra exchange of version vectors between two regular ticks. The delay
     * limits the rate of these extra exchanges.
     */
    private static final long EARLY_EXCHANGE_NANOS = 20_000_000;

    private final RingContext ctx;
    private final Timers.Timer earlyExchange;

    /** Each member's last report of the writes that it has. Cleared when the ring changes. */
    private final Map<NodeId, ClockReport> reports = new TreeMap<>();

    /**
     * The writes that each peer has reported since it last joined. If a later report lacks some,
     * that peer has lost data.
     */
    private final Map<NodeId, DotSet> reportedDots = new TreeMap<>();

    /**
     * For each peer, the number of one-second ticks in which the peer has not answered this node's
     * version vector reports. A pause of this process, however long, counts as one tick. While a
     * new replica set is not on disk yet, this node sends no reports and counts no ticks.
     */
    private final Map<NodeId, Integer> missedTicks = new TreeMap<>();

    ClockExchange(RingContext ctx) {
        this.ctx = ctx;
        this.earlyExchange = ctx.timers.timer();
    }

    Optional<ClockReport> reportOf(NodeId member) {
        return Optional.ofNullable(reports.get(member));
    }

    /** The writes that a member has, by its last report; none if it has not reported. */
    DotSet seenBy(NodeId member) {
        return reportOf(member).map(ClockReport::seen).orElse(DotSet.NONE);
    }

    /** The writes that a member can send without a full sync, as of its last clock report. */
    DotSet offeredBy(NodeId member) {
        return reportOf(member).map(its -> its.seen().without(its.unlisted())).orElse(DotSet.NONE);
    }

    /** Whether each of the members has sent a report that satisfies the predicate. */
    boolean allReport(List<NodeId> members, Predicate<ClockReport> holds) {
        return members.stream().allMatch(member -> reportOf(member).filter(holds).isPresent());
    }

    int missedTicks(NodeId member) {
        return missedTicks.getOrDefault(member, 0);
    }

    ClockReport ownReport(NodeId to) {
        RingMetadata durable = ctx.buffer.durable();
        NodeClock clock = ctx.isHealthy() ? durable.clock() : NodeClock.NONE;
        boolean leavesIncomplete = ctx.is(ReplicaCondition.LEAVING) && !durable.hasJoined(ctx.self);
        return new ClockReport(
                leavesIncomplete ? ReplicaCondition.JOINING : ctx.condition(),
                clock.seen(),
                clock.unlisted(),
                durable.totals().digest(),
                clock.strays().isEmpty() && durable.backlog().hints() == 0,
                reportedDots.getOrDefault(to, DotSet.NONE));
    }

    /**
     * Sends this replica's version vector to each peer whose own vector may differ from it.
     *
     * @param witnesses members that get the vector in any case, because a background task needs
     *     their replies
     */
    void tick(List<NodeId> witnesses) {
        if (ctx.is(ReplicaCondition.OUTSIDE)) return;
        Set<NodeId> asked = new TreeSet<>(witnesses);
        for (NodeId peer : ctx.peers()) {
            if (!agrees(peer)) asked.add(peer);
        }
        for (NodeId member : asked) {
            if (ctx.isRingDurable()) missedTicks.merge(member, 1, Integer::sum);
            sendCompare(member);
        }
    }

    private boolean agrees(NodeId peer) {
        ClockReport ownReport = ownReport(peer);
        ClockReport its = reports.get(peer);
        return its != null
                && its.isSteady()
                && ownReport.isSteady()
                && its.seen().equals(ownReport.seen())
                && its.digest() == ownReport.digest();
    }

    /** Schedules an exchange of reports with all peers, without waiting for the next tick. */
    void exchangeSoon() {
        if (earlyExchange.isSet() || ctx.is(ReplicaCondition.OUTSIDE)) return;
        earlyExchange.set(EARLY_EXCHANGE_NANOS, () -> ctx.peers().forEach(this::sendCompare));
    }

    void sendCompare(NodeId member) {
        ctx.scheduleTick();
        if (ctx.isRingDurable()) ctx.send(member, new RingMessage.Compare(ownReport(member)));
    }

    void onReport(NodeId from, ClockReport report) {
        if (!ctx.peers().contains(from) && !ctx.peerSelector.members().contains(from)) return;
        reports.put(from, report);
        missedTicks.remove(from);
        if (report.condition() != ReplicaCondition.SERVING) onPeerJoining(from);
        else reportedDots.merge(from, report.seen().base(), ClockExchange::further);
        ctx.scheduleTick();
    }

    private static DotSet further(DotSet earlier, DotSet now) {
        return now.covers(earlier) ? now : earlier;
    }

    /** Forgets which writes a peer reported having, because the peer is rebuilding its data. */
    void onPeerJoining(NodeId peer) {
        reportedDots.remove(peer);
    }

    /** Discards a member's last report, so that nothing acts on it until a new one arrives. */
    void dropReport(NodeId member) {
        reports.remove(member);
        ctx.scheduleTick();
    }

    void onRingChanged() {
        reports.clear();
        missedTicks.clear();
        reportedDots.keySet().retainAll(ctx.peers());
        ctx.buffer.whenDurable(this::exchangeSoon);
    }

    List<RingStatus.Peer> status() {
        if (ctx.is(ReplicaCondition.OUTSIDE)) return List.of();
        return ctx.peers().stream().map(this::status).toList();
    }

    private RingStatus.Peer status(NodeId peer) {
        NodeClock own = ctx.buffer.durable().clock();
        Optional<ReplicaCondition> condition = reportOf(peer).map(ClockReport::condition);
        DotSet earlier = reportedDots.getOrDefault(peer, DotSet.NONE);
        long lacks = own.listed().without(condition.isPresent() ? seenBy(peer) : earlier).size();
        return new RingStatus.Peer(peer, condition, lacks, !own.seen().covers(offeredBy(peer)));
    }
}
