package io.quorate.core.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * The leader's side of ReadIndex: linearizable reads without log entries (Raft thesis 6.4). For
 * each batch of reads, the leader notes its commit index and begins a numbered round of heartbeats.
 * The responses echo the number. A quorum of echoes proves that no later leader had been elected
 * when the reads arrived. A read never joins a round that began before the read arrived.
 *
 * <p>The engine decides what a quorum is, and when its commit index covers all that earlier leaders
 * committed.
 */
public final class ReadRounds {

    /** A local or remote caller that waits for a read index. */
    public interface Reader {

        /** Called once, with the index that the read must wait for; empty if none was confirmed. */
        void respond(OptionalLong index);
    }

    /** The leader's lease, which is extended when followers acknowledge a round of heartbeats. */
    public interface Lease {

        /** Whether the leader lease is valid, so that no other node can be leader now. */
        boolean isHeld();

        /** Whether to begin a heartbeat round now, although no read waits, to renew the lease. */
        boolean isRoundDue();

        /** Records when a heartbeat round starts. The leader lease counts from that time. */
        void roundBegins(long round);
    }

    private record Round(long number, long index, List<Reader> readers) {}

    private final Lease lease;
    private final int readsMax;
    private final int roundsMax;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private List<Reader> arrived = new ArrayList<>();
    private int waiting;
    private long lastRound;

    /**
     * @param readsMax how many readers may wait
     * @param roundsMax the most rounds in flight; later reads wait and share the next round
     */
    public ReadRounds(Lease lease, int readsMax, int roundsMax) {
        this.lease = lease;
        this.readsMax = readsMax;
        this.roundsMax = roundsMax;
    }

    /** The number of the latest heartbeat round, which the leader's messages carry; 0 if none. */
    public long lastRound() {
        return lastRound;
    }

    /** Queues a read of this node, or refuses it if too many wait. */
    public void addLocal(LocalRead read) {
        if (waiting >= readsMax) read.refuse(new Refusal.Overloaded());
        else add(read);
    }

    /** Queues a follower's ReadIndex request. If the queue is full, replies without an index. */
    public void addRemote(Reader follower) {
        if (waiting >= readsMax) follower.respond(OptionalLong.empty());
        else add(follower);
    }

    private void add(Reader reader) {
        waiting++;
        arrived.add(reader);
    }

    /** Whether a response to this round could still confirm a read. */
    public boolean awaits(long round) {
        return !rounds.isEmpty() && rounds.getFirst().number() <= round;
    }

    /** Whether to begin a heartbeat round: a read is waiting, and not too many rounds are open. */
    public boolean canBeginRound() {
        return !arrived.isEmpty() && rounds.size() < roundsMax;
    }

    /**
     * Begins a heartbeat round for the waiting reads, or serves them at once under a leader lease.
     * {@code commitIndex} must include every entry that earlier leaders may have committed.
     */
    public void beginRound(long commitIndex) {
        if (arrived.isEmpty()) return;
        if (lease.isHeld()) {
            // The lease was valid at a moment after these reads arrived. So the response is
            // linearizable even if this process now pauses until the lease has expired.
            respond(arrived, OptionalLong.of(commitIndex));
        } else if (rounds.size() < roundsMax) {
            rounds.add(new Round(++lastRound, commitIndex, arrived));
            lease.roundBegins(lastRound);
        } else {
            return;
        }
        arrived = new ArrayList<>();
    }

    /** Begins a heartbeat round without reads if the leader's lease needs renewing. */
    public void renewLease() {
        if (lease.isRoundDue()) lease.roundBegins(++lastRound);
    }

    /**
     * Answers the reads of each heartbeat round that a quorum has confirmed, oldest round first.
     * {@code isEchoed} tells whether a quorum has responded to a given round or a later one.
     */
    public void confirm(LongPredicate isEchoed) {
        while (!rounds.isEmpty() && isEchoed.test(rounds.getFirst().number())) {
            Round oldest = rounds.removeFirst();
            respond(oldest.readers(), OptionalLong.of(oldest.index()));
        }
    }

    /**
     * Fails all waiting reads, because the leader has stepped down. Round numbers are not reset: a
     * Paxos leader may resume its ballot, and its followers then still echo the old numbers.
     */
    public void end() {
        for (Round round : rounds) respond(round.readers(), OptionalLong.empty());
        respond(arrived, OptionalLong.empty());
        rounds.clear();
        arrived.clear();
    }

    /** Resets the round numbers, for a new leadership whose followers have seen none. */
    public void renumber() {
        lastRound = 0;
    }

    private void respond(List<Reader> readers, OptionalLong index) {
        waiting -= readers.size();
        for (Reader reader : readers) reader.respond(index);
    }
}
