package io.quorate.peer.raft;

import static io.quorate.peer.MalformedMessage.nonNegative;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.raft.RaftMessage;
import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;
import io.quorate.core.raft.RaftMessage.PreVote;
import io.quorate.core.raft.RaftMessage.PreVoteReply;
import io.quorate.core.raft.RaftMessage.ReadIndex;
import io.quorate.core.raft.RaftMessage.ReadIndexReply;
import io.quorate.core.raft.RaftMessage.Removed;
import io.quorate.core.raft.RaftMessage.RequestVote;
import io.quorate.core.raft.RaftMessage.RequestVoteReply;
import io.quorate.core.raft.RaftMessage.TimeoutNow;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.WireEntries;
import io.quorate.peer.v1.LogEntry;
import io.quorate.peer.v1.PeerMessage.BodyCase;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * Encodes and decodes Raft's messages. It rejects numbers beyond the signed range, unknown kinds,
 * and entry terms that decrease or exceed the message's term. The engine checks the rest.
 */
public final class RaftCodec {

    /** The most entries in one message: more than a leader sends, yet small enough for memory. */
    static final int ENTRIES_MAX = 1 << 18;

    public static final MessageKind<RaftMessage> KIND =
            new MessageKind<>(
                    RaftMessage.class,
                    BodyCase.RAFT,
                    (wire, message) -> wire.setRaft(encode(message)),
                    wire -> decode(wire.getRaft()));

    private RaftCodec() {}

    private static io.quorate.peer.v1.RaftMessage.Builder encode(RaftMessage message) {
        var wire = io.quorate.peer.v1.RaftMessage.newBuilder();
        switch (message) {
            case PreVote(long term, LogId lastLog) ->
                    wire.getPreVoteBuilder()
                            .setTerm(term)
                            .setLastLogTerm(lastLog.term())
                            .setLastLogIndex(lastLog.index());
            case PreVoteReply(long term, boolean voteGranted) ->
                    wire.getPreVoteReplyBuilder().setTerm(term).setVoteGranted(voteGranted);
            case RequestVote(long term, LogId lastLog, boolean isTransfer) ->
                    wire.getRequestVoteBuilder()
                            .setTerm(term)
                            .setHandedOver(isTransfer)
                            .setLastLogTerm(lastLog.term())
                            .setLastLogIndex(lastLog.index());
            case RequestVoteReply(long term, boolean voteGranted) ->
                    wire.getRequestVoteReplyBuilder().setTerm(term).setVoteGranted(voteGranted);
            case AppendEntries append -> wire.setAppendEntries(encode(append));
            case AppendEntriesReply reply -> wire.setAppendEntriesReply(encode(reply));
            case ReadIndex(long term, long context) ->
                    wire.setReadIndex(
                            io.quorate.peer.v1.ReadIndex.newBuilder()
                                    .setTerm(term)
                                    .setContext(context));
            case ReadIndexReply(long term, long context, boolean confirmed, long index) ->
                    wire.setReadIndexReply(
                            io.quorate.peer.v1.ReadIndexReply.newBuilder()
                                    .setTerm(term)
                                    .setContext(context)
                                    .setConfirmed(confirmed)
                                    .setIndex(index));
            case TimeoutNow(long term) -> wire.getTimeoutNowBuilder().setTerm(term);
            case Removed(long term) -> wire.getRemovedBuilder().setTerm(term);
        }
        return wire;
    }

    private static io.quorate.peer.v1.AppendEntries encode(AppendEntries append) {
        var wire =
                io.quorate.peer.v1.AppendEntries.newBuilder()
                        .setTerm(append.term())
                        .setPrevLogIndex(append.prevLog().index())
                        .setPrevLogTerm(append.prevLog().term())
                        .setLeaderCommit(append.leaderCommit())
                        .setRound(append.round())
                        .setHeldByAll(append.heldByAll());
        for (Entry entry : append.entries()) {
            wire.addEntries(WireEntries.encode(entry));
        }
        return wire.build();
    }

    private static io.quorate.peer.v1.AppendEntriesReply encode(AppendEntriesReply reply) {
        return io.quorate.peer.v1.AppendEntriesReply.newBuilder()
                .setTerm(reply.term())
                .setSuccess(reply.success())
                .setMatchIndex(reply.matchIndex())
                .setRound(reply.round())
                .setRejectedIndex(reply.rejectedIndex())
                .setAgreementTerm(reply.agreement().term())
                .setAgreementIndex(reply.agreement().index())
                .setPromiseNanos(reply.promiseNanos())
                .build();
    }

    private static RaftMessage decode(io.quorate.peer.v1.RaftMessage message)
            throws MalformedMessage {
        return switch (message.getBodyCase()) {
            case PRE_VOTE -> {
                var body = message.getPreVote();
                long term = term(body.getTerm());
                LogId last = lastLog(term, body.getLastLogTerm(), body.getLastLogIndex());
                yield new PreVote(term, last);
            }
            case PRE_VOTE_REPLY -> {
                var body = message.getPreVoteReply();
                yield new PreVoteReply(nonNegative("term", body.getTerm()), body.getVoteGranted());
            }
            case REQUEST_VOTE -> {
                var body = message.getRequestVote();
                long term = term(body.getTerm());
                LogId last = lastLog(term, body.getLastLogTerm(), body.getLastLogIndex());
                yield new RequestVote(term, last, body.getHandedOver());
            }
            case REQUEST_VOTE_REPLY -> {
                var body = message.getRequestVoteReply();
                yield new RequestVoteReply(
                        nonNegative("term", body.getTerm()), body.getVoteGranted());
            }
            case APPEND_ENTRIES -> decode(message.getAppendEntries());
            case APPEND_ENTRIES_REPLY -> decode(message.getAppendEntriesReply());
            case READ_INDEX -> {
                var body = message.getReadIndex();
                yield new ReadIndex(term(body.getTerm()), body.getContext());
            }
            case READ_INDEX_REPLY -> {
                var body = message.getReadIndexReply();
                yield new ReadIndexReply(
                        nonNegative("term", body.getTerm()),
                        body.getContext(),
                        body.getConfirmed(),
                        nonNegative("index", body.getIndex()));
            }
            case TIMEOUT_NOW -> new TimeoutNow(term(message.getTimeoutNow().getTerm()));
            case REMOVED -> new Removed(nonNegative("term", message.getRemoved().getTerm()));
            case BODY_NOT_SET -> throw new MalformedMessage("a message of Raft without a body");
        };
    }

    private static AppendEntries decode(io.quorate.peer.v1.AppendEntries body)
            throws MalformedMessage {
        long term = term(body.getTerm());
        LogId prev = logId("prev_log", body.getPrevLogTerm(), body.getPrevLogIndex());
        if (prev.term() > term) {
            throw new MalformedMessage("prev_log_term " + prev.term() + " in term " + term);
        }
        return new AppendEntries(
                term,
                prev,
                entries(body, prev),
                nonNegative("leader_commit", body.getLeaderCommit()),
                nonNegative("round", body.getRound()),
                nonNegative("held_by_all", body.getHeldByAll()));
    }

    private static List<Entry> entries(io.quorate.peer.v1.AppendEntries body, LogId prev)
            throws MalformedMessage {
        int count = body.getEntriesCount();
        if (count == 0) return List.of();
        if (count > ENTRIES_MAX || prev.index() > Long.MAX_VALUE - count) {
            throw new MalformedMessage(count + " entries after " + prev.index());
        }
        var entries = new Entry[count];
        long lastTerm = prev.term();
        for (int i = 0; i < count; i++) {
            LogEntry wire = body.getEntries(i);
            long term = term(wire.getTerm());
            if (term < lastTerm || term > body.getTerm()) {
                throw new MalformedMessage(
                        "an entry of term %s after term %s in a message of term %s"
                                .formatted(term, lastTerm, body.getTerm()));
            }
            lastTerm = term;
            entries[i] = WireEntries.decode(new LogId(term, prev.index() + 1 + i), wire);
        }
        return Collections.unmodifiableList(Arrays.asList(entries));
    }

    private static AppendEntriesReply decode(io.quorate.peer.v1.AppendEntriesReply body)
            throws MalformedMessage {
        return new AppendEntriesReply(
                nonNegative("term", body.getTerm()),
                body.getSuccess(),
                nonNegative("match_index", body.getMatchIndex()),
                nonNegative("round", body.getRound()),
                nonNegative("rejected_index", body.getRejectedIndex()),
                logId("agreement", body.getAgreementTerm(), body.getAgreementIndex()),
                nonNegative("promise_nanos", body.getPromiseNanos()));
    }

    /** Decodes a candidate's last log id. That entry's term must be below the candidate's term. */
    private static LogId lastLog(long term, long lastLogTerm, long lastLogIndex)
            throws MalformedMessage {
        LogId last = logId("last_log", lastLogTerm, lastLogIndex);
        if (last.term() >= term) {
            throw new MalformedMessage(
                    "a candidate of term " + term + " with a last_log_term of " + last.term());
        }
        return last;
    }

    private static LogId logId(String name, long term, long index) throws MalformedMessage {
        nonNegative(name + "_term", term);
        nonNegative(name + "_index", index);
        if ((term == 0) != (index == 0)) {
            throw new MalformedMessage(name + " of term " + term + " at index " + index);
        }
        return index == 0 ? LogId.NONE : new LogId(term, index);
    }

    private static long term(long term) throws MalformedMessage {
        if (term <= 0) throw new MalformedMessage("term " + Long.toUnsignedString(term));
        return term;
    }
}
