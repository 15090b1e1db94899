package io.quorate.replica;

import static io.quorate.core.command.Limits.DUE_KEYS_MAX;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.Share;
import io.quorate.core.Timed;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Proposal;
import io.quorate.core.state.KeyValueMachine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Queues writes and proposes them as a batch. The replica proposes all writes of a turn together at its end, and
 * responds to each caller when the entry is applied.
 */
final class Proposing implements Timed {

    /**
     * How many writes share one entry with the time. That entry expires twice as many keys with a TTL as this many puts create, so keys expire faster than they are created, however long the turns get.
     * Each such put of a transaction counts as a write.
     */
    private static final int TIMED_WRITES_MAX = DUE_KEYS_MAX / 4;

    private final KeyValueMachine state;
    private final Share leases;
    private final Clocking clocking;

    private final Observer observer;
    private final PendingWrites pending = new PendingWrites();
    private List<Arrival.Write> gathered = new ArrayList<>();
    private long lastRequest;

    /** The number of the replica's own commands that are in flight. */
    private int own;

    Proposing(KeyValueMachine state, Share leases, Clocking clocking, Observer observer) {
        this.leases = leases;
        this.state = state;
        this.clocking = clocking;

        this.observer = observer;
    }

    /** The number of writes that callers wait for, without those of this turn. */
    int size() {
        return pending.size() - own;
    }

    void gather(Arrival.Write write) {
        gathered.add(write);
    }

    /**
     * Adds one of the replica's own commands.
     *
     * @param over called when the command is applied or its outcome is unknown
     */
    void gather(Bytes command, Runnable over) {
        gather(own(command, over));
    }

    /** No caller waits for it, so it does not count as a request in flight. */
    Arrival.Write own(Bytes command, Runnable over) {
        own++;
        Runnable ended =
                () -> {
                    own--;
                    over.run();
                };
        return new Arrival.Write(
                command,
                new WriteAnswer() {
                    @Override
                    public void done(Outcome outcome, Standing standing) {
                        ended.run();
                    }

                    @Override
                    public void failed(Failure failure) {
                        ended.run();
                    }
                });
    }

    /**
     * This node has stopped leading. Callers continue to wait for some time for the writes that it
     * has accepted.
     */
    void leadershipEnded(long nowNanos) {
        pending.leadershipEnded(nowNanos);
    }

    /** Fails the writes of an earlier leadership that have timed out. */
    @Override
    public void tick(long nowNanos) {
        var unknown = new Failure.OutcomeUnknown("the leader stepped down");
        int expired = pending.expire(nowNanos, unknown);
        if (expired > 0) observer.failed(unknown, expired);
    }

    @Override
    public void arm(Alarm alarm) {
        pending.arm(alarm);
    }

    /**
     * The writes to propose at the end of the turn; empty if there are none.
     *
     * @param obstacle what keeps this node from proposing; all waiting callers get this failure,
     *     but a full disk still takes what frees space
     */
    Optional<Input.Propose> propose(long nowNanos, Optional<Failure> obstacle) {
        clocking.look(nowNanos);
        leases.hold(state.leasesAndClients());
        if (gathered.isEmpty()) return Optional.empty();
        List<Arrival.Write> taken = gathered;
        gathered = new ArrayList<>();
        Optional<ReservePolicy> reserve =
                obstacle.filter(Failure.NoSpace.class::isInstance)
                        .map(_ -> new ReservePolicy(state));
        if (obstacle.isPresent() && reserve.isEmpty()) {
            observer.failed(obstacle.get(), taken.size());
            for (Arrival.Write write : taken) write.answer().failed(obstacle.get());
            return Optional.empty();
        }
        List<Proposal> proposals = new ArrayList<>(taken.size() + 1);
        for (Arrival.Write write : admitted(nowNanos, taken, reserve)) {
            long request = ++lastRequest;
            pending.proposed(request, write.answer());
            proposals.add(new Proposal(request, write.command()));
        }
        return proposals.isEmpty() ? Optional.empty() : Optional.of(new Input.Propose(proposals));
    }

    /**
     * The writes that may be proposed, in order. If one depends on the time, an entry with the time
     * comes first. The refusal of one may forbid later ones, so each is checked in order.
     */
    private List<Arrival.Write> admitted(
            long nowNanos, List<Arrival.Write> writes, Optional<ReservePolicy> reserve) {
        List<Arrival.Write> admitted = new ArrayList<>(writes.size() + 1);
        int timed = 0;
        for (Arrival.Write write : writes) {
            boolean isTimed = CommandCodec.dependsOnTime(write.command());
            Optional<Failure> obstacle =
                    isTimed ? clocking.whyNotTimed(nowNanos) : Optional.empty();
            if (isTimed && obstacle.isEmpty()) obstacle = whyNoLease(write.command());
            if (reserve.isPresent() && obstacle.isEmpty())
                obstacle = reserve.get().whyNot(write.command(), size() + admitted.size());
            if (!write.answer().mayBeDone()) obstacle = Optional.of(new Failure.OutOfTurn());
            if (obstacle.isPresent()) {
                observer.failed(obstacle.get(), 1);
                write.answer().failed(obstacle.get());
            } else {
                if (isTimed) timed += Math.max(1, CommandCodec.timedPuts(write.command()));
                admitted.add(clocking.asUnderstood(write));
            }
        }
        for (; timed > 0; timed -= TIMED_WRITES_MAX) {
            admitted.addFirst(clocking.now(nowNanos, this::own));
        }
        return admitted;
    }

    /** Each group has its own limit on leases and clients, and all share the heap. */
    private Optional<Failure> whyNoLease(Bytes command) {
        if (state.leasesAndClients() < leases.room()) return Optional.empty();
        boolean addsOne =
                switch (CommandCodec.decode(command)) {
                    case Command.GrantLease _, Command.RegisterClient _ -> true;
                    case Command _ -> CommandCodec.timedPuts(command) > 0;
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

    void applied(Entry entry, Outcome outcome, Standing standing) {
        pending.applied(entry, outcome, standing);
    }
}
