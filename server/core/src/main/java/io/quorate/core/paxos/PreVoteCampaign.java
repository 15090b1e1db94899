package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Event;
import io.quorate.core.paxos.message.PaxosMessage.Poll;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Decides when this node begins a ballot. It first polls the voters, like Raft's pre-vote, so a
 * node that could not win disrupts nobody. Randomized exponential backoff ends duels between
 * proposers.
 */
final class PreVoteCampaign {

    /**
     * The first backoff is the election timeout halved this many times. Further failed campaigns
     * double the backoff, up to the full election timeout.
     */
    private static final int HALVINGS = 2;

    /** The shortest random delay before campaigning after the connection to the leader closes. */
    private static final long SOON_NANOS_MIN = 5_000_000;

    private static final long SOON_NANOS_MAX = 50_000_000;

    /** How many timeouts a proposer that gives up waits, so that the others campaign first. */
    private static final int RESIGNED_TIMEOUTS = 4;

    private final PaxosContext context;
    private final Learner learner;
    private final RandomGenerator random;

    /** The replies of the voters that granted the pre-vote, including this node. */
    private final TreeMap<NodeId, PollReply> willing = new TreeMap<>();

    private long deadlineNanos;

    /**
     * The length of the current wait before a campaign; 0 for an immediate campaign. In a slow
     * cluster the election timeout is extended, and this wait is extended in the same proportion.
     */
    private long waitNanos;

    private String why = "";
    private long attempt;
    private int failures;

    PreVoteCampaign(Roles roles, RandomGenerator random) {
        context = roles.context();
        learner = roles.learner();
        this.random = random;
    }

    /** Resets the election timer, so that another node has time to finish its ballot. */
    void resetTimer() {
        willing.clear();
        failures = 0;
        waitAtLeast(context.config.timeoutNanos());
        why = Event.CampaignBegan.TIMED_OUT;
    }

    void deferCampaign() {
        deadlineNanos = context.inTimeouts(RESIGNED_TIMEOUTS);
    }

    void beginSoon(String reason) {
        waitNanos = 0;
        why = reason;
        deadlineNanos = context.nowNanos() + random.nextLong(SOON_NANOS_MIN, SOON_NANOS_MAX);
    }

    void beginAtOnce(String reason) {
        waitNanos = 0;
        why = reason;
        deadlineNanos = context.nowNanos();
    }

    /** Sets the deadline of the current attempt, with exponential backoff. */
    void backOff() {
        waitAtLeast(
                context.config.timeoutNanos() >> Math.clamp(HALVINGS + 1L - failures, 0, HALVINGS));
    }

    /** Allows phase 1 a full election timeout from now, as acceptors must fsync their promises. */
    void awaitBallot() {
        willing.clear();
        waitAtLeast(context.config.timeoutNanos());
    }

    private void waitAtLeast(long nanos) {
        waitNanos = nanos;
        deadlineNanos = context.nowNanos() + nanos + random.nextLong(nanos);
    }

    long deadlineNanos() {
        if (waitNanos == 0) return deadlineNanos;
        return deadlineNanos + context.slackNanos / (context.config.timeoutNanos() / waitNanos);
    }

    boolean isPolling() {
        return !willing.isEmpty();
    }

    /** Starts a pre-vote for the round that this node expects to use. */
    void poll(long round) {
        context.note(new Event.CampaignBegan(round, why));
        attempt++;
        failures++;
        backOff();
        willing.clear();
        willing.put(context.self, new PollReply(attempt, true, 0, learner.learned()));
        for (NodeId voter : learner.members().voters()) {
            if (!voter.equals(context.self)) context.send(voter, new Poll(attempt));
        }
    }

    void receive(NodeId from, PollReply reply) {
        boolean counts =
                isPolling() && reply.attempt() == attempt && learner.quorums().isVoter(from);
        if (counts && reply.isWilling()) willing.put(from, reply);
    }

    /**
     * This node, plus the voters that granted its pre-vote and have not promised a round higher
     * than {@code round}.
     */
    Set<NodeId> willingIn(long round) {
        var voters = new TreeSet<>(willing.keySet());
        voters.removeIf(voter -> willing.get(voter).promised() > round);
        return voters;
    }

    /**
     * Whether a quorum has granted the pre-vote. As in phase 1, a voter with a higher commit index
     * counts only once this node has caught up with it.
     */
    boolean isWon() {
        if (!isPolling()) return false;
        var voters = new TreeSet<>(willing.keySet());
        voters.removeIf(voter -> willing.get(voter).learned() > learner.learned());
        return learner.quorums().isQuorum(Purpose.ELECT, voters);
    }
}
