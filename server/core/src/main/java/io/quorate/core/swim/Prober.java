package io.quorate.core.swim;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Probes one member per period (SWIM, 3.1). If no ack arrives within half the period, the prober
 * retries over the peer connection and through other members. If no ack arrives within the whole
 * period, the prober suspects the member.
 */
final class Prober {

    private static final int INDIRECT_PROBERS_MAX = 3;

    /**
     * Probes of a member are skipped while its other traffic shows that it is alive. After this
     * many skips in a row it is probed anyway, to check that UDP still works.
     */
    private static final int PROBES_SKIPPED_MAX = 25;

    /**
     * A probe without an ack so far. {@code update} is the target's state when the probe began. A
     * failed probe suspects only the incarnation in that state, not a later one.
     */
    private record PendingProbe(Probe probe, MemberState target, MemberUpdate update) {}

    private final SwimTiming timing;
    private final ProbeOrder probeOrder;
    private final MessageSender sender;
    private final Suspicions suspicions;
    private final List<NodeId> silentRelays = new ArrayList<>();
    private Optional<PendingProbe> pending = Optional.empty();
    private OptionalLong halfwayNanos = OptionalLong.empty();
    private OptionalLong endNanos = OptionalLong.empty();

    Prober(SwimTiming timing, ProbeOrder probeOrder, MessageSender sender, Suspicions suspicions) {
        this.timing = timing;
        this.probeOrder = probeOrder;
        this.sender = sender;
        this.suspicions = suspicions;
    }

    /** Begins a protocol period, and discards any pending probe. */
    void begin(long nowNanos, List<NodeId> activePeers) {
        close();
        endNanos = OptionalLong.empty();
        Optional<MemberState> next = probeOrder.next();
        if (next.isEmpty()) return;
        if (needsProbe(next.get(), activePeers)) probe(nowNanos, next.get());
        else skip(nowNanos, next.get());
    }

    /**
     * Skips a probe. The next protocol period is aligned with the consensus heartbeats, so that one
     * timer wake-up serves both.
     */
    private void skip(long nowNanos, MemberState target) {
        target.probesSkipped++;
        endNanos = OptionalLong.of(Alarm.nextMultiple(nowNanos, timing.periodNanos));
    }

    /**
     * Whether the target must be probed. While no member is suspected, recent traffic from the
     * target can replace the probe as proof that the target is alive.
     */
    private boolean needsProbe(MemberState target, List<NodeId> activePeers) {
        boolean isWell =
                target.liveness == MemberLiveness.ALIVE
                        && target.transport == SwimTransport.DATAGRAM;
        return !isWell
                || !activePeers.contains(target.id)
                || target.probesSkipped == PROBES_SKIPPED_MAX
                || timing.healthScore() > 0
                || suspicions.hasSuspects();
    }

    private void probe(long nowNanos, MemberState target) {
        target.probesSkipped = 0;
        pending = Optional.of(new PendingProbe(sender.ping(target), target, target.update));
        halfwayNanos = OptionalLong.of(nowNanos + timing.probeTimeoutNanos() / 2);
        endNanos = OptionalLong.of(nowNanos + timing.probeTimeoutNanos());
    }

    void acknowledged(Probe probe) {
        if (!isPending(probe)) return;
        timing.improveHealth();
        close();
    }

    void receiptReceived(Probe probe, NodeId relay) {
        if (isPending(probe)) silentRelays.remove(relay);
    }

    private boolean isPending(Probe probe) {
        return pending.isPresent() && pending.get().probe().equals(probe);
    }

    private void close() {
        pending = Optional.empty();
        halfwayNanos = OptionalLong.empty();
        silentRelays.clear();
    }

    void tick(long nowNanos, List<NodeId> activePeers) {
        if (hasCome(halfwayNanos, nowNanos)) {
            halfwayNanos = OptionalLong.empty();
            pending.ifPresent(this::probeIndirectly);
        } else if (hasCome(endNanos, nowNanos)) {
            pending.ifPresent(missed -> accuse(nowNanos, missed));
            begin(nowNanos, activePeers);
        }
    }

    private static boolean hasCome(OptionalLong nanos, long nowNanos) {
        return nanos.isPresent() && nowNanos - nanos.getAsLong() >= 0;
    }

    private void probeIndirectly(PendingProbe late) {
        MemberState target = late.target();
        target.transport = SwimTransport.LINK;
        sender.send(target.id, Kind.PING, late.probe());
        silentRelays.addAll(probeOrder.indirectProbers(target, INDIRECT_PROBERS_MAX));
        for (NodeId relay : silentRelays) sender.send(relay, Kind.PING, late.probe());
    }

    private void accuse(long nowNanos, PendingProbe missed) {
        MemberState target = missed.target();
        boolean isNew = nowNanos - target.addedNanos < timing.graceNanos();
        if (isNew && target.liveness == MemberLiveness.UNKNOWN) return;
        if (!silentRelays.isEmpty()) timing.worsenHealth();
        suspicions.receive(nowNanos, target, missed.update().accusedBy(missed.probe().prober()));
    }

    void arm(Alarm alarm) {
        halfwayNanos.ifPresent(alarm::at);
        endNanos.ifPresent(alarm::at);
    }
}
