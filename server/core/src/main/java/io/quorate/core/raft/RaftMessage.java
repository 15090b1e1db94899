package io.quorate.core.raft;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;

import java.util.List;

/**
 * The messages of Raft: the RPCs of Figure 2, split into separate requests and replies, and also
 * pre-vote (thesis 9.6), ReadIndex (thesis 6.4) and TimeoutNow (thesis 3.10).
 */
public sealed interface RaftMessage extends PeerMessage {

    /** An upper estimate of a message's size without its entries, in bytes. */
    int OVERHEAD_BYTES = 64;

    /** The sender's term. In a pre-vote it is the term that the sender would campaign in. */
    long term();

    @Override
    default int bytes() {
        return OVERHEAD_BYTES;
    }

    /** Asks whether the receiver would vote for the sender if it campaigned in {@code term}. */
    record PreVote(long term, LogId lastLog) implements RaftMessage {}

    /** The response to a {@link PreVote}: with the proposed term if granted, else the sender's. */
    record PreVoteReply(long term, boolean voteGranted) implements RaftMessage {}

    /**
     * RequestVote RPC, arguments (Figure 2).
     *
     * @param isTransfer whether the leader of the last term wants the sender to lead. The receiver
     *     then votes although that leader is live (thesis 4.2.3)
     */
    record RequestVote(long term, LogId lastLog, boolean isTransfer) implements RaftMessage {

        RequestVote(long term, LogId lastLog) {
            this(term, lastLog, false);
        }
    }

    /** RequestVote RPC, results (Figure 2). */
    record RequestVoteReply(long term, boolean voteGranted) implements RaftMessage {}

    /**
     * AppendEntries RPC, arguments (Figure 2); without entries it is a heartbeat.
     *
     * @param prevLog the entry right before the new ones
     * @param entries contiguous from {@code prevLog.index() + 1}
     * @param leaderCommit the leader's commitIndex
     * @param round the latest round of read confirmation begun in this term; 0 if none
     * @param heldByAll the index up to which every member holds the log durably
     */
    record AppendEntries(
            long term,
            LogId prevLog,
            List<Entry> entries,
            long leaderCommit,
            long round,
            long heldByAll)
            implements RaftMessage {

        @Override
        public int bytes() {
            int sum = OVERHEAD_BYTES;
            for (int i = 0; i < entries.size(); i++) sum += entries.get(i).bytes();
            return sum;
        }
    }

    /**
     * AppendEntries RPC, results (Figure 2).
     *
     * @param matchIndex if successful: the follower's log is durable and agrees with the leader's
     *     up to this index; 0 claims nothing
     * @param round the ReadIndex heartbeat round of the acknowledged message
     * @param rejectedIndex if not successful: the message's prevLogIndex; 0 if its term was stale
     * @param agreement if not successful: the last entry at which the logs may still agree. It is
     *     the follower's last entry whose index and term do not exceed prevLogIndex and prevLogTerm
     * @param promiseNanos the leader lease: for this long after receiving the message, the follower
     *     votes for nobody but the target of a leadership transfer; 0 if none
     */
    record AppendEntriesReply(
            long term,
            boolean success,
            long matchIndex,
            long round,
            long rejectedIndex,
            LogId agreement,
            long promiseNanos)
            implements RaftMessage {

        static AppendEntriesReply success(long term, long matchIndex, long round) {
            return new AppendEntriesReply(term, true, matchIndex, round, 0, LogId.NONE, 0);
        }

        static AppendEntriesReply rejection(
                long term, long round, long rejectedIndex, LogId agreement) {
            return new AppendEntriesReply(term, false, 0, round, rejectedIndex, agreement, 0);
        }

        AppendEntriesReply promising(long nanos) {
            return new AppendEntriesReply(
                    term, success, matchIndex, round, rejectedIndex, agreement, nanos);
        }

        /**
         * Whether this response makes an earlier one unnecessary. Both must be successes in the
         * same term, and this one's match index and heartbeat round must be at least as high.
         */
        @Override
        public boolean replaces(PeerMessage earlier) {
            return earlier instanceof AppendEntriesReply before
                    && success
                    && before.success
                    && term == before.term
                    && matchIndex >= before.matchIndex
                    && round >= before.round;
        }
    }

    /**
     * Asks the leader which index must be applied before a read is served. {@code context} is a
     * unique request id, which the reply repeats.
     */
    record ReadIndex(long term, long context) implements RaftMessage {}

    /**
     * The response to a {@link ReadIndex}. If the sender has {@code confirmed} its leadership since
     * the request arrived, the read may be served once {@code index} is applied.
     */
    record ReadIndexReply(long term, long context, boolean confirmed, long index)
            implements RaftMessage {}

    /**
     * Tells the receiver to campaign at once, because the leader of this term wants it to lead
     * (thesis 3.10). Repeated or late messages do no harm.
     */
    record TimeoutNow(long term) implements RaftMessage {}

    /** The sender knows that the receiver was removed from the cluster, for good. */
    record Removed(long term) implements RaftMessage {}
}
