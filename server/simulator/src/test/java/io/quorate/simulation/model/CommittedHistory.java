package io.quorate.simulation.model;

import static io.quorate.simulation.world.RestoreGap.dense;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.simulation.world.RestoreGap;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * The committed history: the entry at each index, and the state of a store that has applied it.
 * Whatever any node commits, applies or answers is compared with it.
 */
public final class CommittedHistory {

    private long[] chains = new long[1 << 10];
    private long committed;
    private final TreeMap<Long, Long> committedInTerm = new TreeMap<>();

    private long[] revisions = new long[1 << 10];
    private long[] compacted = new long[1 << 10];
    private long applied;
    private long held;

    /** The terms of the applied entries, by the index at which each run of one term begins. */
    private final TreeMap<Long, Long> terms = new TreeMap<>(Map.of(0L, 0L));

    private final StateModel state;
    private final Map<LogId, Command> commands = new LinkedHashMap<>();
    private RestoreGap gap = RestoreGap.NONE;
    private final TreeMap<Long, List<Long>> writes = new TreeMap<>();
    private final TreeMap<Long, Digest> digests = new TreeMap<>();

    /**
     * @param listener learns of every write
     * @param numbered learns of those of registered clients
     * @param leased learns of the end of leases
     */
    public CommittedHistory(
            ModelWriteListener listener,
            ClientTableModel.Listener numbered,
            LeaseModel.Listener leased) {
        state = new StateModel(listener, numbered, leased);
    }

    /**
     * Begins with the history of another cluster, as far as a backup contains it.
     *
     * @param savedIndex the last entry of the backup
     * @param base the index that this entry has after the restore
     */
    public void restore(CommittedHistory old, long savedIndex, long base) {
        gap = new RestoreGap(old.revisionAt(savedIndex), base - savedIndex);
        InvariantViolation.require(
                gap.width() > 0 && gap.width() % RestoreGap.UNIT == 0,
                "a restore continues the log at %d, and the backup ends at %d",
                base,
                savedIndex);
        Map<LogId, Command> saved = new LinkedHashMap<>(old.commands);
        saved.keySet().removeIf(id -> id.index() > savedIndex);
        state.restore(saved, gap, old.state);
        committed = base;
        applied = base;
        chains = new long[old.chains.length];
        revisions = new long[old.revisions.length];
        compacted = new long[old.compacted.length];
        revisions[dense(base)] = state.revision();
        compacted[dense(base)] = state.compacted();
    }

    /** The revisions that this history skipped. */
    public RestoreGap gap() {
        return gap;
    }

    /** All applied commands, in order. */
    public Map<LogId, Command> commands() {
        return commands;
    }

    /** The last index that any node held committed. */
    public long committed() {
        return committed;
    }

    /** The last index that any node has applied. */
    public long applied() {
        return applied;
    }

    /** A node's state has reached a revision. */
    public void held(long revision) {
        held = Math.max(held, revision);
    }

    /** Whether a state has reached a revision. A stalled store delays that after the commit. */
    public boolean wasHeld(long revision) {
        return revision <= held;
    }

    /** The chain of the committed log at an index. */
    public long chainAt(long index) {
        return chains[dense(index)];
    }

    /** The revision that a state has which has applied up to an index. */
    public long revisionAt(long index) {
        InvariantViolation.require(
                index <= applied, "nobody has applied %d, only %d", index, applied);
        return revisions[dense(index)];
    }

    /** The term of an applied entry. */
    public long termAt(long index) {
        return terms.floorEntry(index).getValue();
    }

    /** The first revision that can be read of a state which has applied up to an index. */
    public long compactedAt(long index) {
        InvariantViolation.require(
                index <= applied, "nobody has applied %d, only %d", index, applied);
        return compacted[dense(index)];
    }

    /** The last index that leaders of terms before this one are known to have committed. */
    public long committedBefore(long term) {
        long last = 0;
        for (long index : committedInTerm.headMap(term).values()) last = Math.max(last, index);
        return last;
    }

    /** A node holds its log committed up to an index: it is the others' log too. */
    public void committed(String name, LongUnaryOperator log, long from, long to) {
        long known = Math.min(to, committed);
        if (known > from) {
            InvariantViolation.require(
                    log.applyAsLong(known) == chains[dense(known)],
                    "State Machine Safety: %s commits %d, and another entry was committed there"
                            + " or before",
                    name,
                    known);
        }
        while (committed < to) {
            committed++;
            if (dense(committed) >= chains.length)
                chains = Arrays.copyOf(chains, 2 * chains.length);
            chains[dense(committed)] = log.applyAsLong(committed);
        }
    }

    /** The leader of a term has committed up to an index. */
    public void committedIn(long term, long index) {
        committedInTerm.merge(term, index, Math::max);
    }

    /** A node applies an entry; the first to do so makes history. */
    public void applied(String name, Entry entry, long chain) {
        long index = entry.index();
        InvariantViolation.require(
                index <= committed && chains[dense(index)] == chain,
                "%s applies %s, and something else or nothing is committed there",
                name,
                entry.id());
        if (index <= applied) return;
        InvariantViolation.require(
                index == applied + 1, "%s applies %d after %d", name, index, applied);
        if (dense(index) >= revisions.length) {
            revisions = Arrays.copyOf(revisions, 2 * revisions.length);
            compacted = Arrays.copyOf(compacted, 2 * compacted.length);
        }
        applied = index;
        if (terms.lastEntry().getValue() != entry.term()) terms.put(index, entry.term());
        switch (entry.kind()) {
            case NO_OP -> {}
            case MEMBERSHIP -> state.membersAre(Members.of(entry));
            case COMMAND -> {
                Command command = CommandCodec.decode(entry.payload());
                commands.put(entry.id(), command);
                state.apply(entry.id(), command);
                if (!state.lastWrites().isEmpty()) writes.put(index, state.lastWrites());
            }
        }
        revisions[dense(index)] = state.revision();
        compacted[dense(index)] = state.compacted();
    }

    /** A node has come to an index: its state's digest is that of whoever did before. */
    public void comesTo(String name, long index, Digest digest) {
        Digest before = digests.putIfAbsent(index, digest);
        InvariantViolation.require(
                before == null || before.equals(digest),
                "%s has come to %d with the digest %s, and another had %s",
                name,
                index,
                digest,
                before);
    }

    /**
     * If all entries since the last known digest were denied, the digest at an index must be the
     * same.
     *
     * @return whether they were
     */
    public boolean requireUnchangedIfDenied(String name, long index) {
        Map.Entry<Long, Digest> before = digests.lowerEntry(index);
        if (before == null || !state.users().areAllDenied(before.getKey(), index)) return false;
        InvariantViolation.require(
                before.getValue().equals(digests.get(index)),
                "%s changes a row for a denied command, up to entry %d",
                name,
                index);
        return true;
    }

    /** The operations that put something by the entry at an index. */
    public List<Long> writesAt(long index) {
        return writes.getOrDefault(index, List.of());
    }

    /** Those of each entry up to an index, in order. */
    public Collection<List<Long>> writesUpTo(long index) {
        return writes.headMap(index, true).values();
    }

    /** The keys, at every revision so far. */
    public StateModel state() {
        return state;
    }
}
