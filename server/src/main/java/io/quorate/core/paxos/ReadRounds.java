package io.quorate.core.paxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A leader's linearizable reads, which take no slots. The reads of a turn begin a round, whose
 * number the acceptors echo. Enough echoes prove that no higher ballot had passed phase 1 when the
 * reads came. So the slots that were learned by then hold every acknowledged write.
 */
final class ReadRounds {

    /** Somebody who waits for a slot, at this node or at another. */
    interface Reader {

        /**
         * @param slot empty if none can be confirmed
         */
        void respond(OptionalLong slot);
    }

    private record Round(long number, long slot, List<Reader> readers) {}

    /** With so many rounds under way, later reads wait and share the next. */
    private static final int ROUNDS_MAX = 8;

    private final PaxosContext context;
    private final Learner learner;
    private final ProgressTracker peers;
    private final LeaderLease lease;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private List<Reader> arrived = new ArrayList<>();
    private int waiting;
    private long lastRound;

    ReadRounds(Roles roles, ProgressTracker peers, LeaderLease lease) {
        context = roles.context();
        learner = roles.learner();
        this.peers = peers;
        this.lease = lease;
    }

    long lastRound() {
        return lastRound;
    }

    boolean isFull() {
        return waiting >= context.bounds.readsWaitingMax();
    }

    void add(Reader reader) {
        waiting++;
        arrived.add(reader);
    }

    /** Only for a leader that has learned all that earlier ballots may have chosen. */
    void turnEnds() {
        confirm();
        if (!arrived.isEmpty()) takeArrived();
        if (lease.needsRound()) lease.roundBegins(++lastRound);
    }

    private void takeArrived() {
        if (lease.isHeld()) {
            respond(arrived, OptionalLong.of(learner.learned()));
            arrived.clear();
        } else if (rounds.size() < ROUNDS_MAX) {
            lease.roundBegins(++lastRound);
            rounds.add(new Round(lastRound, learner.learned(), arrived));
            arrived = new ArrayList<>();
            confirm();
        }
    }

    private void confirm() {
        while (!rounds.isEmpty()) {
            Round oldest = rounds.peek();
            if (!peers.blockElections(peer -> peer.confirmedRound() >= oldest.number())) return;
            respond(rounds.remove().readers(), OptionalLong.of(oldest.slot()));
        }
    }

    /** The leadership has ended. */
    void end() {
        for (Round round : rounds) respond(round.readers(), OptionalLong.empty());
        rounds.clear();
        respond(arrived, OptionalLong.empty());
        arrived.clear();
    }

    private void respond(List<Reader> readers, OptionalLong slot) {
        waiting -= readers.size();
        for (Reader reader : readers) reader.respond(slot);
    }
}
