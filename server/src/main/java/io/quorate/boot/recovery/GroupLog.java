package io.quorate.boot.recovery;

import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;

import java.util.ArrayList;
import java.util.List;

/** What the journal of a stopped node holds of one consensus group. */
public record GroupLog(GroupId group, EngineKind engine, RecoveredState found) {

    public GroupLog {
        found = asLog(engine, found);
    }

    /** The recovered state as a contiguous log: for Paxos, the slots before the first gap. */
    private static RecoveredState asLog(EngineKind engine, RecoveredState found) {
        if (engine == EngineKind.RAFT) return found;
        long last = Math.max(found.base().index(), found.acceptedRounds().learned());
        List<Entry> log = new ArrayList<>();
        for (Entry entry : found.tail()) {
            if (entry.index() > last + 1) break;
            log.add(entry);
            last = entry.index();
        }
        return new RecoveredState(
                found.hardState(),
                found.base(),
                found.members(),
                found.skipped(),
                log,
                true,
                found.hole(),
                found.acceptedRounds());
    }

    /** The last index, with the log's highest term. Under Paxos an earlier entry may have it. */
    public LogId end() {
        long term = found.base().term();
        for (LogId skipped : found.skipped().lastOfTerms()) term = Math.max(term, skipped.term());
        for (Entry entry : tail()) term = Math.max(term, entry.term());
        return new LogId(term, last().index());
    }

    /** The members in the log's newest membership entry, whether that is committed or not. */
    public Members newestMembers() {
        Members members = found.members();
        for (Entry entry : found.skipped().memberships()) members = Members.of(entry);
        for (Entry entry : tail()) {
            if (entry.kind() == Entry.Kind.MEMBERSHIP) members = Members.of(entry);
        }
        return members;
    }

    List<Entry> tail() {
        return found.tailFollows() ? found.tail() : List.of();
    }

    LogId last() {
        if (!tail().isEmpty()) return tail().getLast().id();
        List<LogId> skipped = found.skipped().lastOfTerms();
        return skipped.isEmpty() ? found.base() : skipped.getLast();
    }

    boolean hasHole() {
        return found.hole().isPresent();
    }
}
