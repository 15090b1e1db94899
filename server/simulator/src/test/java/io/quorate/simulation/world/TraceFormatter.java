package io.quorate.simulation.world;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.paxos.message.PaxosMessage;
import io.quorate.core.raft.RaftMessage;

import java.util.List;

/** Formats events as short lines for a trace. */
final class TraceFormatter {

    private TraceFormatter() {}

    static String of(Object detail) {
        return switch (detail) {
            case RaftMessage.AppendEntries append ->
                    "AppendEntries[term="
                            + append.term()
                            + ", prev="
                            + append.prevLog()
                            + ", entries="
                            + entries(append.entries())
                            + ", commit="
                            + append.leaderCommit()
                            + ", round="
                            + append.round()
                            + ", heldByAll="
                            + append.heldByAll()
                            + "]";
            case PaxosMessage.Accept it ->
                    "Accept[round=%s, values=%s, learned=%s, opening=%s, readRound=%s]"
                            .formatted(
                                    it.round(),
                                    entries(it.values()),
                                    it.learned(),
                                    it.opening(),
                                    it.readRound());
            case PaxosMessage.Values it ->
                    "Values[learned=" + it.learned() + ", " + entries(it.values()) + "]";
            case Effect.Persist persist -> "Persist[" + persist.ticket() + records(persist) + "]";
            case GroupMessage(GroupId group, var message) ->
                    "g" + group.value() + " " + of(message);
            case List<?> several -> several(several);
            default -> detail.toString();
        };
    }

    private static String several(List<?> several) {
        var text = new StringBuilder();
        for (Object one : several) text.append(text.isEmpty() ? "" : " + ").append(of(one));
        return text.toString();
    }

    private static String records(Effect.Persist persist) {
        var text = new StringBuilder();
        for (JournalRecord record : persist.records()) {
            text.append(", ")
                    .append(
                            switch (record) {
                                case JournalRecord.Promised promised ->
                                        promised.hardState().toString();
                                case JournalRecord.Written written -> entries(written.entries());
                                case JournalRecord.Truncated cut -> "cut from " + cut.from();
                                case JournalRecord.Rebased rebased ->
                                        "anew behind " + rebased.base();
                                case JournalRecord.Reaccepted _,
                                        JournalRecord.Learned _,
                                        JournalRecord.Committed _,
                                        JournalRecord.Superseded _ ->
                                        record.toString();
                                case JournalRecord.Repaired repaired -> "mended";
                            });
        }
        return text.toString();
    }

    private static String entries(List<Entry> entries) {
        if (entries.isEmpty()) return "none";
        Entry last = entries.getLast();
        return entries.getFirst().index()
                + ".."
                + last.index()
                + "@"
                + entries.getFirst().term()
                + (last.term() == entries.getFirst().term() ? "" : ".." + last.term());
    }
}
