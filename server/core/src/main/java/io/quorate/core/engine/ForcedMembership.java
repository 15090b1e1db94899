package io.quorate.core.engine;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Forces a membership into one node's log without a quorum, for disaster recovery. */
public final class ForcedMembership {

    private ForcedMembership() {}

    /**
     * Builds the journal records that force a membership. They truncate the log at {@code index},
     * write the membership entry there in a new term, and commit the whole log.
     *
     * @param commands entries that follow the membership, and are committed with it
     */
    public static List<JournalRecord> records(
            NodeId self,
            EngineKind engine,
            RecoveredState found,
            Members members,
            long index,
            List<Bytes> commands) {
        return records(self, engine, found, members, index, List.of(), commands);
    }

    /** The same, but the log gets the commands {@code preceding} before the membership. */
    public static List<JournalRecord> records(
            NodeId self,
            EngineKind engine,
            RecoveredState found,
            Members members,
            long index,
            List<Bytes> preceding,
            List<Bytes> commands) {
        // The new term must also exceed the terms in the log. Those can be above the stored current
        // term, if a snapshot reached the disk before the new current term did.
        long highest = Math.max(found.hardState().round(), found.base().term());
        for (LogId id : found.skipped().lastOfTerms()) highest = Math.max(highest, id.term());
        for (Entry entry : found.tail()) highest = Math.max(highest, entry.term());
        if (found.hole().isPresent()) highest = Math.max(highest, found.hole().get().round());
        long term = highest + 1;
        List<JournalRecord> records = new ArrayList<>();
        records.add(new JournalRecord.Promised(new HardState(term, Optional.of(self))));
        long base = found.base().index();
        if (engine == EngineKind.RAFT && !found.tailFollows())
            records.add(new JournalRecord.Rebased(found.base()));
        if (engine == EngineKind.PAXOS && found.acceptedRounds().learned() < base)
            records.add(new JournalRecord.Superseded(base));
        records.add(new JournalRecord.Truncated(index));
        List<Entry> entries = new ArrayList<>();
        // Paxos drops a command that does not follow an entry of its own ballot.
        if (!preceding.isEmpty()) entries.add(Entry.noOp(term, index));
        for (Bytes command : preceding)
            entries.add(Entry.command(term, index + entries.size(), command));
        entries.add(members.entry(term, index + entries.size()));
        for (Bytes command : commands)
            entries.add(Entry.command(term, index + entries.size(), command));
        records.add(new JournalRecord.Written(entries));
        long last = entries.getLast().index();
        records.add(
                switch (engine) {
                    case RAFT -> new JournalRecord.Committed(last);
                    case PAXOS -> new JournalRecord.Learned(last);
                });
        return records;
    }
}
