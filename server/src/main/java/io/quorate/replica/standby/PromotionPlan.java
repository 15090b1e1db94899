package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.ForcedMembership;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The plan on which the nodes of a standby site agree in order to promote it.
 *
 * @param members the new membership of every group that is not placed, with the new epoch
 * @param sources for each group that is not lost, the replica whose log survives; empty for a sole
 *     survivor
 */
public record PromotionPlan(String site, Members members, SortedMap<GroupId, Source> sources) {

    /**
     * The replica whose log survives in a group, and the last index that is kept.
     *
     * @param placed the new membership of a placed group
     */
    public record Source(NodeId replica, long index, Optional<Members> placed) {}

    /** Whether any entry of a group survives. The only replica that is left may still be empty. */
    public boolean hasDataOf(GroupId group) {
        return sources.containsKey(group) && sources.get(group).index > 0;
    }

    /** A group's new membership. */
    public Members membersOf(GroupId group) {
        return Optional.ofNullable(sources.get(group)).flatMap(Source::placed).orElse(members);
    }

    public long epoch() {
        return members.epoch();
    }

    /** The message that tells a node excluded by this plan why it serves only eventual reads. */
    String whyFenced() {
        return sources.isEmpty()
                ? members.ids().first() + " went on as the sole survivor"
                : "site " + site + " was promoted without it";
    }

    public boolean includes(NodeId node) {
        return members.find(node).isPresent();
    }

    /** Whether this plan lists a node, either as a member or as removed. */
    public boolean names(NodeId node) {
        return includes(node) || members.isRemoved(node);
    }

    /**
     * Applies the plan to one group's log, before a voter starts that group. Every voter drops the
     * entries that it does not know to be committed. The source (the node whose log survives) then
     * appends the new membership. After a crash, this method may safely run again, as long as the
     * node has not yet exchanged messages.
     *
     * @param self the id of this node's replica in the group
     * @param applied the last entry that the group's state has durably applied
     * @throws IOException also if this node is the source, and has lost the log that it reported
     */
    public void carryOut(
            NodeId self, GroupId group, EngineKind engine, Journal journal, LogId applied)
            throws IOException, JournalCorruptException {
        GroupId log = group.logOf(self);
        RecoveredState found = journal.recovered(log, applied);
        boolean hasTail = found.tailFollows() || engine == EngineKind.PAXOS;
        long committed = Math.max(applied.index(), hasTail ? found.acceptedRounds().learned() : 0);
        Source source = sources.get(group);
        List<JournalRecord> records;
        if (source == null || !source.replica.equals(self))
            records = List.of(new JournalRecord.Truncated(committed + 1));
        else if (committed == source.index + 1) return;
        else if (committed == source.index && found.hole().isEmpty())
            records =
                    ForcedMembership.records(self, engine, found, membersOf(group), committed + 1);
        else
            throw new IOException(
                    "the promotion goes on from entry "
                            + source.index
                            + " of group "
                            + group.value()
                            + ", which this node's journal has lost: recover from a lost majority"
                            + " without this member");
        journal.write(List.of(new GroupAppend(log, records)));
    }
}
