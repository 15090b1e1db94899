package io.quorate.replica;

import static io.quorate.core.command.Limits.EXPIRED_KEYS_MAX;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.Timed;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Proposal;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.UserCounts;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadBarrier;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.replica.txn.LockWaitQueue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Queues writes and proposes them as one batch at the end of each event loop iteration. Responds to
 * each caller when its log entry is applied.
 */
final class ProposalQueue implements Timed {

    /**
     * A batch gets one timestamp entry per this many time-dependent writes, such as TTL puts. Each
     * TTL put in a transaction counts as one write.
     *
     * <p>The value lets keys expire twice as fast as they are added, in a batch of any size. Keys
     * expire only when a timestamp entry is applied. One such entry can expire {@code
     * EXPIRED_KEYS_MAX / 2} keys, since a key and its lease each count toward that limit.
     */
    private static final int TIMED_WRITES_MAX = EXPIRED_KEYS_MAX / 4;

    /**
     * How many leases and exactly-once clients may be created beyond the node's limit. This reserve
     * is only for users who own few leases and clients, so that one user cannot block the others.
     */
    private static final int RESERVE_FOR_OTHERS = 256;

    private final EngineView engineView;
    private final KeyValueMachine state;
    private final BudgetShare leases;
    private final LogTimeProposer logTime;

    private final ReplicaObserver observer;
    private final LockWaitQueue lockWaits;
    private final PendingWrites pending = new PendingWrites();
    private List<ReplicaInput.Write> queued = new ArrayList<>();
    private long lastRequest;

    /** The number of the replica's own commands that are in flight. */
    private int internal;

    /**
     * The number of lease renewals in flight while the disk is full. A full disk limits the number
     * of deletes in flight. Renewals are counted separately so that they do not use up that limit.
     */
    private int renewals;

    ProposalQueue(
            EngineView engineView,
            KeyValueMachine state,
            BudgetShare leases,
            LogTimeProposer logTime,
            ReplicaObserver observer) {
        this.engineView = engineView;
        this.lockWaits = new LockWaitQueue(state, observer);
        this.leases = leases;
        this.state = state;
        this.logTime = logTime;

        this.observer = observer;
    }

    /** The client writes that await a result, except those queued in this event loop iteration. */
    int size() {
        return pending.size() + lockWaits.size() - internal;
    }

    void enqueue(ReplicaInput.Write write) {
        queued.add(write);
    }

    void enqueue(long nowNanos, ReadBarrier barrier) {
        lockWaits.add(nowNanos, barrier);
    }

    /** Fails the writes that wait for locks. */
    void refuseWaiting(Failure why) {
        lockWaits.drain(List.of()).forEach(write -> write.callback().failed(why));
    }

    /** Queues a command that the replica itself issues, ahead of all writes not yet proposed. */
    void enqueueFirst(Bytes command, Runnable onDone) {
        queued.addFirst(internal(command, onDone));
    }

    /**
     * Adds one of the replica's own commands. Calls {@code onDone} when the command is applied or
     * its outcome is unknown.
     */
    void enqueue(Bytes command, Runnable onDone) {
        enqueue(internal(command, onDone));
    }

    /** Wraps one of the replica's own commands as a write, not counted as a client request. */
    private ReplicaInput.Write internal(Bytes command, Runnable onDone) {
        internal++;
        Runnable ended =
                () -> {
                    internal--;
                    onDone.run();
                };
        return new ReplicaInput.Write(command, WriteCallback.always(ended));
    }

    /**
     * This node has stopped leading. Starts a timeout for its pending writes, which are already in
     * the log and may still commit.
     */
    void leadershipEnded(long nowNanos) {
        pending.leadershipEnded(nowNanos);
    }

    /** Fails the timed-out writes that this node proposed before it stepped down as leader. */
    @Override
    public void tick(long nowNanos) {
        var unknown = new Failure.OutcomeUnknown("the leader stepped down");
        int expired = pending.expire(nowNanos, unknown);
        if (expired > 0) observer.failed(unknown, expired);
    }

    @Override
    public void arm(Alarm alarm) {
        pending.arm(alarm);
        lockWaits.arm(alarm, logTime.at(alarm.nowNanos()).isPresent());
    }

    /**
     * The writes to propose at the end of this event loop iteration; empty if there are none.
     *
     * @param error why this node cannot propose. All queued writes fail with this error. The
     *     exception is a full disk: writes that free space are still proposed
     */
    Optional<Input.Propose> propose(long nowNanos, Optional<Failure> error) {
        logTime.update(nowNanos);
        leases.hold(state.leasesAndClients());
        List<ReplicaInput.Write> arrived = queued.isEmpty() ? List.of() : queued;
        if (!queued.isEmpty()) queued = new ArrayList<>();
        boolean mayWait =
                engineView.leads()
                        && error.filter(why -> !(why instanceof Failure.NoSpace)).isEmpty();
        List<ReplicaInput.Write> batch =
                mayWait
                        ? lockWaits.admit(nowNanos, arrived, logTime.at(nowNanos).isPresent())
                        : lockWaits.drain(arrived);
        if (batch.isEmpty()) return Optional.empty();
        Optional<FullDiskPolicy> reserve =
                error.filter(Failure.NoSpace.class::isInstance).map(_ -> new FullDiskPolicy(state));
        if (error.isPresent() && reserve.isEmpty()) batch = refuse(batch, error.get());
        List<Proposal> proposals = new ArrayList<>(batch.size() + 1);
        for (ReplicaInput.Write write : admitted(nowNanos, batch, reserve)) {
            long request = ++lastRequest;
            pending.proposed(request, write.callback());
            proposals.add(new Proposal(request, write.command()));
        }
        return proposals.isEmpty() ? Optional.empty() : Optional.of(new Input.Propose(proposals));
    }

    /**
     * Fails the writes, with one exception: on overload, a write that ends a transaction is spared,
     * so that other groups can release their locks. Returns the spared writes.
     */
    private List<ReplicaInput.Write> refuse(List<ReplicaInput.Write> writes, Failure why) {
        List<ReplicaInput.Write> left = new ArrayList<>();
        for (ReplicaInput.Write write : writes) {
            if (why instanceof Failure.Overloaded && CommandCodec.endsTxn(write.command()))
                left.add(write);
            else fail(write, why);
        }
        return left;
    }

    private void fail(ReplicaInput.Write write, Failure why) {
        observer.failed(why, 1);
        write.callback().failed(why);
    }

    /**
     * Returns the writes that may be proposed, in order, and fails the others. If any write depends
     * on the time, a timestamp entry is put first. Writes are checked in order, because refusing
     * one write must also fail the later writes that depend on it.
     */
    private List<ReplicaInput.Write> admitted(
            long nowNanos, List<ReplicaInput.Write> writes, Optional<FullDiskPolicy> reserve) {
        List<ReplicaInput.Write> admitted = new ArrayList<>(writes.size() + 1);
        int timed = 0;
        for (ReplicaInput.Write write : writes) {
            boolean isTimed = CommandCodec.dependsOnTime(write.command());
            Optional<Failure> error = isTimed ? whyNotTimed(nowNanos, write) : Optional.empty();
            if (error.isEmpty()) error = whyTooNew(write.command());
            if (error.isEmpty()) error = whyBeyondLimits(write.command());
            if (error.isEmpty()) error = whyReservedLease(nowNanos, write.command());
            if (error.isEmpty()) error = FullDiskPolicy.whyNoBulkDelete(state, write.command());
            if (reserve.isPresent() && error.isEmpty())
                error = reserve.get().whyNot(write.command(), size() + admitted.size() - renewals);
            if (!write.callback().mayPropose()) error = Optional.of(new Failure.OutOfOrder());
            if (error.isPresent()) {
                fail(write, error.get());
            } else {
                if (isTimed) timed += Math.max(1, CommandCodec.ttlPuts(write.command()));
                if (reserve.isPresent() && reserve.get().isRenewal(write.command()))
                    write = countedAsRenewal(write);
                admitted.add(logTime.forClusterVersion(write));
            }
        }
        for (; timed > 0; timed -= TIMED_WRITES_MAX) {
            admitted.addFirst(internal(logTime.timestamp(nowNanos), () -> {}));
        }
        return admitted;
    }

    /**
     * Why a write that depends on the time must be refused: the replicated clock's value is not
     * known yet, or the limit on leases is reached. Empty if it may be proposed.
     */
    private Optional<Failure> whyNotTimed(long nowNanos, ReplicaInput.Write write) {
        return logTime.at(nowNanos).isEmpty() ? notReady() : whyNoLease(write.command());
    }

    /** A NotLeader failure. If this node leads, it names no leader, and means "retry later". */
    private Optional<Failure> notReady() {
        return Optional.of(
                new Failure.NotLeader(engineView.leads() ? Optional.empty() : engineView.leader()));
    }

    private ReplicaInput.Write countedAsRenewal(ReplicaInput.Write write) {
        renewals++;
        return write.whenEnded(() -> renewals--);
    }

    /**
     * Returns a retryable failure if a command needs a newer cluster version than this group has. A
     * retry helps, because a new group is upgraded shortly after its first election.
     */
    private Optional<Failure> whyTooNew(Bytes command) {
        int version = state.clusterVersion();
        boolean isTooNew =
                (version < ClusterVersion.WITH_USERS && CommandCodec.needsUsers(command))
                        || (version < ClusterVersion.WITH_MULTI_TXNS
                                && CommandCodec.isAcrossGroups(command))
                        || (version < ClusterVersion.WITH_REVISION_SKIPS
                                && CommandCodec.skipsRevisions(command))
                        || (version < ClusterVersion.WITH_TENANTS
                                && CommandCodec.needsTenants(command));
        return isTooNew ? notReady() : Optional.empty();
    }

    private Optional<Failure> whyBeyondLimits(Bytes command) {
        return state.clusterVersion() < ClusterVersion.WITH_HIGHER_LIMITS
                        && Limits.exceedsOldLimits(command)
                ? Optional.of(new Failure.VersionTooOld())
                : Optional.empty();
    }

    /** A leader that has not applied its whole log may have a newer version than it knows. */
    private Optional<Failure> whyReservedLease(long nowNanos, Bytes command) {
        if (state.clusterVersion() >= ClusterVersion.WITH_TENANTS
                || !Limits.putsOnHighLease(command)) return Optional.empty();
        return logTime.at(nowNanos).isEmpty()
                ? notReady()
                : Optional.of(new Failure.ReservedLease());
    }

    /**
     * Refuses a new lease or client registration if the node-wide limit is reached. The per-group
     * limits are not enough, because all groups share one heap.
     */
    private Optional<Failure> whyNoLease(Bytes command) {
        if (state.leasesAndClients() < leases.capacity()) return Optional.empty();
        Command request = CommandCodec.decode(command);
        long user = request instanceof Command.By by ? by.caller().user() : 0;
        long all = state.leasesAndClients();
        long own = state.leasesAndClientsOf(user);
        if (state.accounts().isEnabled()
                && UserCounts.admits(all, own, 1, leases.capacity(), RESERVE_FOR_OTHERS))
            return Optional.empty();
        boolean addsOne =
                switch (request.withoutUser()) {
                    case Command.GrantLease _, Command.RegisterClient _ -> true;
                    case Command.Load load -> load.step() instanceof LoadStep.Leases;
                    case Command _ -> CommandCodec.ttlPuts(command) > 0;
                };
        return addsOne
                ? Optional.of(new Failure.Overloaded("leases and clients of all groups"))
                : Optional.empty();
    }

    void accepted(LogId first, List<Long> requests) {
        pending.accepted(first, requests);
    }

    void refused(List<Long> requests, Failure failure) {
        observer.failed(failure, requests.size());
        pending.refused(requests, failure);
    }

    /** Fails all writes that are in the log. */
    void abandon(Failure failure) {
        observer.failed(failure, pending.abandon(failure));
    }

    void applied(Entry entry, Outcome outcome, ReplicaPosition position) {
        pending.applied(entry, outcome, position);
    }
}
