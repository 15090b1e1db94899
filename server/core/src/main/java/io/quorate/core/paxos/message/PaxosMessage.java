package io.quorate.core.paxos.message;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.VoteRun;

import java.util.List;
import java.util.OptionalLong;

/**
 * The messages of Multi-Paxos. They carry only a ballot's round number, because the ballot's
 * proposer is always the sender or the receiver. {@code learned} is the slot up to which the sender
 * knows all chosen values.
 */
public sealed interface PaxosMessage extends PeerMessage {

    /** An upper bound on a message's size in bytes, not counting any lists that it carries. */
    int OVERHEAD_BYTES = 64;

    @Override
    default int bytes() {
        return OVERHEAD_BYTES;
    }

    private static int bytesWith(List<Entry> values) {
        int bytes = OVERHEAD_BYTES;
        for (Entry value : values) bytes += value.bytes();
        return bytes;
    }

    /** A message from which the receiver can tell whether it lags behind the sender. */
    interface ReportsLearned {
        long learned();
    }

    /** A pre-vote: asks whether the receiver would promise a ballot. It changes no state. */
    record Poll(long attempt) implements PaxosMessage {}

    /** The response to a {@link Poll} (pre-vote). A new ballot must exceed {@code promised}. */
    record PollReply(long attempt, boolean isWilling, long promised, long learned)
            implements PaxosMessage, ReportsLearned {}

    /**
     * Phase 1a, for all slots at once.
     *
     * @param from the first slot that the response is to report on
     * @param transferRound the round whose leader has transferred leadership to the sender; 0 if
     *     none has
     */
    record Prepare(long round, long from, long transferRound) implements PaxosMessage {}

    /**
     * Phase 1b, or one chunk of it. It omits the sender's votes for slots whose chosen value the
     * sender already knows.
     *
     * @param runs the sender's votes from the slot {@code from} on, as ascending ranges of slots
     * @param hasMore whether the sender has votes beyond the last range
     */
    record Promise(long round, long from, long learned, List<VoteRun> runs, boolean hasMore)
            implements PaxosMessage, ReportsLearned {

        @Override
        public int bytes() {
            return OVERHEAD_BYTES + VoteRun.BYTES * runs.size();
        }

        @Override
        public boolean replaces(PeerMessage earlier) {
            return equals(earlier);
        }
    }

    /**
     * Phase 2a; without values it is a heartbeat.
     *
     * @param values the values of consecutive slots
     * @param learned the leader's commit index; values accepted in this ballot up to it are chosen
     * @param opening the slot of the no-op that precedes this ballot's new commands; 0 if the
     *     ballot only completes a membership change that phase 1 found
     * @param readRound the latest heartbeat round for linearizable reads in this ballot; 0 if none
     * @param durableOnAll every member has durably learned the slots up to this one
     */
    record Accept(
            long round,
            List<Entry> values,
            long learned,
            long opening,
            long readRound,
            long durableOnAll)
            implements PaxosMessage, ReportsLearned {

        @Override
        public int bytes() {
            return bytesWith(values);
        }
    }

    /**
     * Phase 2b. It repeats earlier acceptances, so the next response makes up for a lost one.
     *
     * @param slots the slots durably accepted in this ballot; those known to be chosen may be
     *     omitted
     * @param durableLearned the sender's commit index on disk
     * @param leaseNanos the lease that the sender grants, counted from heartbeat {@code readRound}
     */
    record Accepted(
            long round,
            List<SlotRange> slots,
            long learned,
            long durableLearned,
            long readRound,
            long leaseNanos)
            implements PaxosMessage, ReportsLearned {

        /** The most slot ranges that one response acknowledges. */
        public static final int RANGES_MAX = 64;

        @Override
        public int bytes() {
            return OVERHEAD_BYTES + VoteRun.BYTES * slots.size();
        }

        @Override
        public boolean replaces(PeerMessage earlier) {
            return earlier instanceof Accepted before && before.round == round;
        }
    }

    /** Rejects a round, because the sender has promised a competing ballot. */
    record Refused(long round, long promised) implements PaxosMessage {}

    /** Asks for the values of slots. */
    record Want(SlotRange slots) implements PaxosMessage {}

    /**
     * The response to a {@link Want}: the values of consecutive slots, from the first wanted. Those
     * up to {@code learned} are chosen, and the others only accepted.
     */
    record Values(long learned, List<Entry> values) implements PaxosMessage, ReportsLearned {

        @Override
        public int bytes() {
            return bytesWith(values);
        }
    }

    /** Asks the leader which slot must be applied before a linearizable read is served. */
    record ReadIndex(long context) implements PaxosMessage {}

    /** The response to a {@link ReadIndex}. It has no slot if no leader confirmed the read. */
    record ReadIndexReply(long context, OptionalLong slot) implements PaxosMessage {}

    /** A leadership transfer: the leader of this round asks the receiver to campaign at once. */
    record TakeOver(long round) implements PaxosMessage {}

    /** The sender knows that the receiver was removed from the group, for good. */
    record Removed() implements PaxosMessage {}
}
