package io.quorate.replica.standby;

import io.quorate.core.command.Limits;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Applies the uncommitted entries of one replica on trial, to find the state from which its group
 * would go on. The replica's own state does not change. A trial ends at the first gap under Paxos,
 * and before an entry that removes this node from the cluster, which would leave nobody to go on.
 */
final class TailTrial {

    private final StandbyContext.Group group;
    private final EngineKind engine;
    private final LogId base;
    private final NavigableMap<Long, LogTail.Accepted> tail;
    private final List<TailSummary.Run> offered;
    private final List<TailSummary.Run> tried = new ArrayList<>();
    private final ArrayDeque<Entry> waiting = new ArrayDeque<>();
    private Optional<KeyValueMachine> overlay = Optional.empty();
    private LogId last;
    private long end;

    /** {@code tail} has the entries that are in memory, by their indexes. */
    TailTrial(
            StandbyContext.Group group,
            EngineKind engine,
            NavigableMap<Long, LogTail.Accepted> tail) {
        this.group = group;
        this.engine = engine;
        this.tail = tail;
        offered = TailSummary.runsOf(tail.values());
        base = group.state().applied();
        last = base;
        end = base.index();
        if (engine == EngineKind.RAFT && !tail.isEmpty()) end = tail.lastKey();
        while (tail.containsKey(end + 1)) end++;
    }

    /** Whether this trial began from the replica's present state, and with these entries. */
    boolean isOf(StandbyContext.Group replica, NavigableMap<Long, LogTail.Accepted> entries) {
        return group.equals(replica)
                && base.equals(group.state().applied())
                && offered.equals(TailSummary.runsOf(entries.values()));
    }

    /** Whether the replica has committed entries since this trial began. */
    boolean isOvertaken() {
        return base.index() < group.engine().commitIndex();
    }

    boolean isComplete() {
        return state().applied().index() >= end;
    }

    /** Applies about one full batch of entries. Does nothing if the replica's store is damaged. */
    void advance() {
        long work = 0;
        while (!isComplete() && work < Limits.APPLY_WORK_BYTES_MAX) {
            if (waiting.isEmpty()) load();
            if (waiting.isEmpty()) return;
            if (overlay.isEmpty()) overlay = group.state().overlay();
            if (overlay.isEmpty()) return;
            int count = state().apply(List.copyOf(waiting)).map(List::size).orElse(0);
            // A step of a bulk delete finishes no entry, and is a full batch.
            if (count == 0) return;
            for (int i = 0; i < count; i++) {
                LogId id = waiting.remove().id();
                TailSummary.append(tried, id, id.term());
            }
            work += state().lastBatchCost();
        }
    }

    private void load() {
        long bytes = 0;
        for (Entry held : nextPage()) {
            if (removesThisNode(held)) end = last.index();
            if (last.index() >= end || bytes >= Limits.APPLY_BYTES_MAX) return;
            waiting.add(group.engine().asApplied(last, held));
            last = waiting.getLast().id();
            bytes += held.bytes();
        }
    }

    private Iterable<Entry> nextPage() {
        long next = last.index() + 1;
        if (next < tail.firstKey()) return group.replica().pollLog(next, tail.firstKey() - 1);
        return tail.tailMap(next).values().stream().map(LogTail.Accepted::entry).toList();
    }

    private boolean removesThisNode(Entry entry) {
        return group.id().isFirst()
                && entry.kind() == Entry.Kind.MEMBERSHIP
                && Members.of(entry).isRemoved(group.self());
    }

    /** The state with the entries that were tried so far. */
    KeyValueMachine state() {
        return overlay.orElse(group.state());
    }

    TailSummary summary() {
        var runs = engine == EngineKind.PAXOS ? offered : List.copyOf(tried);
        Members members = state().members().orElse(group.engine().members());
        return new TailSummary(group.self(), engine, base, runs, members);
    }
}
