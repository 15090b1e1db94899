package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Input;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Lets the operator resolve a divergence, in which the members' states differ and no majority
 * agrees. Each copy of a state is a vote for it, so no member sends a snapshot until the operator
 * has chosen one, by naming it as the leader. That choice is in the log. Elections and restarts do
 * not change it: other leaders transfer the leadership back.
 */
final class DivergenceResolver implements Timed {

    /** How long a leader waits between two attempts to transfer the leadership back. */
    private static final long TRANSFER_BACK_NANOS = 3_000_000_000L;

    private final NodeId self;
    private final EngineView engineView;
    private final KeyValueMachine state;
    private final ProposalQueue writes;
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

    private OptionalLong transferBackNanos = OptionalLong.empty();

    DivergenceResolver(
            NodeId self,
            EngineView engineView,
            KeyValueMachine state,
            ProposalQueue writes,
            PendingChanges changes,
            HealthReports health,
            Consumer<Input> engine) {
        this.self = self;
        this.engineView = engineView;
        this.state = state;
        this.writes = writes;
        this.changes = changes;
        this.health = health;
        this.engine = engine;
    }

    private boolean isDiverged() {
        return state.digestVerdict() instanceof DigestVerdict.Diverged;
    }

    private boolean canRecordChoice() {
        return state.clusterVersion() >= ClusterVersion.WITH_REPAIRS;
    }

    /**
     * Whether a member must not get this node's state. A diverged group cannot raise its version.
     * So below the one that records a choice, the leader sends snapshots to the new members that an
     * operator adds.
     */
    boolean withholdsStateFrom(NodeId member) {
        if (!isDiverged() || namedAtCommit.equals(OptionalLong.of(engineView.commitIndex())))
            return false;
        if (canRecordChoice()) return state.chosenState().filter(self::equals).isEmpty();
        return !engineView.leads() || engineView.members().voters().contains(member);
    }

    /** Whether a request names the voter whose state is to stay. */
    boolean isChoice(ReplicaInput.Transfer transfer) {
        return isDiverged()
                && canRecordChoice()
                && transfer.to()
                        .filter(to -> engineView.members().voters().contains(to))
                        .isPresent();
    }

    /** Records the choice, and then transfers the leadership. */
    void choose(ReplicaInput.Transfer transfer) {
        Input.TransferLeadership input = changes.transfer(transfer);
        var keep = new Command.KeepState(transfer.to().orElseThrow());
        boolean isNamed = engineView.leads() && keep.member().equals(self);
        namedAtCommit = isNamed ? OptionalLong.of(engineView.commitIndex()) : OptionalLong.empty();
        var callback =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        chosen.add(input);
                    }

                    @Override
                    public void failed(Failure failure) {
                        if (!(failure instanceof Failure.OutcomeUnknown))
                            namedAtCommit = OptionalLong.empty();
                        changes.refused(input.request(), failure);
                    }
                };
        writes.enqueue(new ReplicaInput.Write(CommandCodec.encode(keep), callback));
    }

    /** The ticks of a leader's heartbeats are enough for transferring the leadership back. */
    @Override
    public void tick(long nowNanos) {
        while (!chosen.isEmpty()) {
            transferBackNanos = OptionalLong.of(nowNanos + TRANSFER_BACK_NANOS);
            engine.accept(chosen.remove());
        }
        if (!engineView.leads() || state.chosenState().isEmpty()) return;
        NodeId chosenMember = state.chosenState().get();
        boolean isDue =
                transferBackNanos.isEmpty() || nowNanos - transferBackNanos.getAsLong() >= 0;
        if (!isDue || chosenMember.equals(self) || !health.isHealthyPeer(chosenMember)) return;
        transferBackNanos = OptionalLong.of(nowNanos + TRANSFER_BACK_NANOS);
        engine.accept(changes.internalTransfer(chosenMember));
    }

    @Override
    public void arm(Alarm alarm) {
        if (!chosen.isEmpty()) alarm.atOnce();
    }
}
