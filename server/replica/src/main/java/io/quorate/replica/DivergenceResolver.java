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
 * Lets the operator resolve a divergence: the replicas' states differ, and no majority agrees.
 * Copying one member's state could give that state a majority by accident. So no member sends a
 * snapshot until the operator has chosen whose state to keep, by making that member the leader. The
 * choice is recorded in the log and survives elections and restarts: any other leader transfers
 * leadership back to the chosen member.
 */
final class DivergenceResolver implements Timed {

    /**
     * The pause between attempts to transfer leadership back to the member whose state the operator
     * chose to keep.
     */
    private static final long TRANSFER_BACK_NANOS = 3_000_000_000L;

    private final NodeId self;
    private final EngineView engineView;
    private final KeyValueMachine state;
    private final ProposalQueue writes;
    private final PendingChanges changes;
    private final HealthReports health;
    private final Consumer<Input> engine;

    /**
     * Leadership transfers that are ready to start. Each goes to the member whose state the
     * operator chose to keep. A transfer is added once the log entry with that choice is applied.
     */
    private final Queue<Input> chosen = new ArrayDeque<>();

    /**
     * Set when the operator resolves a divergence by keeping this leader's state: the commit index
     * at that moment. The choice must be committed through the log, but a member may need a
     * snapshot before it can acknowledge that entry. To avoid a deadlock, this leader may send
     * snapshots without waiting for the commit, as long as the commit index still has this value.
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
     * Whether the replicas have diverged, and the log names this node's state as the one to keep.
     */
    boolean isOwnStateChosen() {
        return isDiverged() && state.chosenState().filter(self::equals).isPresent();
    }

    /**
     * Whether this node must not send its snapshot to a member, because the replicas have diverged
     * and the operator has not chosen to keep this node's state.
     *
     * <p>Old cluster versions cannot record the operator's choice, and a diverged group cannot
     * upgrade. So under those versions, only a diverged group's leader sends snapshots, and only to
     * non-voters, such as newly added members.
     */
    boolean withholdsStateFrom(NodeId member) {
        if (!isDiverged() || namedAtCommit.equals(OptionalLong.of(engineView.commitIndex())))
            return false;
        if (canRecordChoice()) return state.chosenState().filter(self::equals).isEmpty();
        return !engineView.leads() || engineView.members().voters().contains(member);
    }

    /**
     * Whether this leadership transfer is the operator's way to resolve a divergence. When replicas
     * have diverged, the operator transfers leadership to the member whose state should be kept.
     */
    boolean isChoice(ReplicaInput.Transfer transfer) {
        if (!isDiverged() || !canRecordChoice()) return false;
        return transfer.to().filter(to -> engineView.members().voters().contains(to)).isPresent();
    }

    /**
     * Records in the log which member's state the operator chose to keep, and then transfers
     * leadership to that member.
     */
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

    /**
     * Transfers leadership to the member whose state the operator chose to keep, when an attempt is
     * due. Retries need no timer, because heartbeats cause frequent ticks.
     */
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
        engine.accept(changes.internalTransfer(state.chosenState()));
    }

    @Override
    public void arm(Alarm alarm) {
        if (!chosen.isEmpty()) alarm.atOnce();
    }
}
