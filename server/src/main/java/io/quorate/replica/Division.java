package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Input;
import io.quorate.core.state.KeyValueMachine;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Lets the operator resolve a divergence, in which the members' states differ and no majority agrees. Each copy of a state is a vote for it, so no member
 * sends a snapshot until the operator has chosen one, by naming it as the leader. That choice is in
 * the log. Elections and restarts do not change it: other leaders transfer the leadership back.
 */
final class Division implements Timed {

    /** How long a leader waits between two attempts to transfer the leadership back. */
    private static final long RETURN_NANOS = 3_000_000_000L;

    private final NodeId self;
    private final Bearings bearings;
    private final KeyValueMachine state;
    private final Proposing writes;
    private final PendingChanges changes;
    private final HealthReports health;
    private final Consumer<Input> engine;

    /** The transfers whose choice has just been applied. */
    private final Queue<Input> chosen = new ArrayDeque<>();

    /**
     * The commit index at which the operator named this node, while it led. If the quorum needs a
     * member that waits for a snapshot, that choice cannot be committed before it is acted on. So
     * it holds until anything more is committed, and from then on the log decides.
     */
    private OptionalLong namedAtCommit = OptionalLong.empty();

    private OptionalLong returnNanos = OptionalLong.empty();

    Division(
            NodeId self,
            Bearings bearings,
            KeyValueMachine state,
            Proposing writes,
            PendingChanges changes,
            HealthReports health,
            Consumer<Input> engine) {
        this.self = self;
        this.bearings = bearings;
        this.state = state;
        this.writes = writes;
        this.changes = changes;
        this.health = health;
        this.engine = engine;
    }

    private boolean isOn() {
        return state.digestVerdict() instanceof DigestVerdict.Divided;
    }

    private boolean canRecordChoice() {
        return state.clusterVersion() >= ClusterVersion.WITH_REPAIRS;
    }

    /**
     * Whether a member must not get this node's state. A diverged group cannot raise its version. So
     * below the one that records a choice, the leader sends snapshots to the new members that an operator adds.
     */
    boolean withholdsStateFrom(NodeId member) {
        if (!isOn() || namedAtCommit.equals(OptionalLong.of(bearings.commitIndex()))) return false;
        if (canRecordChoice()) return state.keptState().filter(self::equals).isEmpty();
        return !bearings.leads() || bearings.members().voters().contains(member);
    }

    /** Whether a request names the voter whose state is to stay. */
    boolean isChoice(Arrival.Transfer transfer) {
        return isOn()
                && canRecordChoice()
                && transfer.to().filter(to -> bearings.members().voters().contains(to)).isPresent();
    }

    /** Records the choice, and then transfers the leadership. */
    void choose(Arrival.Transfer transfer) {
        Input.TransferLeadership input = changes.transfer(transfer);
        var keep = new Command.KeepState(transfer.to().orElseThrow());
        boolean isNamed = bearings.leads() && keep.member().equals(self);
        namedAtCommit = isNamed ? OptionalLong.of(bearings.commitIndex()) : OptionalLong.empty();
        var answer =
                new WriteAnswer() {
                    @Override
                    public void done(Outcome outcome, Standing standing) {
                        chosen.add(input);
                    }

                    @Override
                    public void failed(Failure failure) {
                        if (!(failure instanceof Failure.OutcomeUnknown))
                            namedAtCommit = OptionalLong.empty();
                        changes.refused(input.request(), failure);
                    }
                };
        writes.gather(new Arrival.Write(CommandCodec.encode(keep), answer));
    }

    /** The ticks of a leader's heartbeats are enough for transferring the leadership back. */
    @Override
    public void tick(long nowNanos) {
        while (!chosen.isEmpty()) {
            returnNanos = OptionalLong.of(nowNanos + RETURN_NANOS);
            engine.accept(chosen.remove());
        }
        if (!bearings.leads() || state.keptState().isEmpty()) return;
        NodeId kept = state.keptState().get();
        boolean isDue = returnNanos.isEmpty() || nowNanos - returnNanos.getAsLong() >= 0;
        if (!isDue || kept.equals(self) || !health.isFitPeer(kept)) return;
        returnNanos = OptionalLong.of(nowNanos + RETURN_NANOS);
        engine.accept(changes.handOver(kept));
    }

    @Override
    public void arm(Alarm alarm) {
        if (!chosen.isEmpty()) alarm.atOnce();
    }
}
