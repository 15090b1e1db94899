package io.quorate.replica.standby;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.KeyspaceLoss.Extent;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The plan on which the nodes of a standby site agree in order to promote it.
 *
 * @param members the new membership of every group that is not placed, with the new epoch
 * @param sources for each group that is not lost, the replica whose log survives; empty for a sole
 *     survivor
 * @param losses what the plan gives up, for group 1 to record; none below cluster version 10
 */
public record PromotionPlan(
        String site,
        Members members,
        SortedMap<GroupId, Source> sources,
        List<KeyspaceLoss> losses) {

    /** A plan that records no losses. */
    public PromotionPlan(String site, Members members, SortedMap<GroupId, Source> sources) {
        this(site, members, sources, List.of());
    }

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

    /**
     * Whether a group without a source cannot have gone on from its founders. The group's replicas
     * do not show that, because they may have moved since the promotion.
     */
    boolean rulesOutFounders(Directory directory, KeyspaceLocation location) {
        String name = StandbyStatus.keyspaceOf(directory, location.group());
        return losses.stream()
                        .anyMatch(its -> its.keyspace().equals(name) && its.extent() == Extent.LOST)
                || !LostGroups.hasMostFoundersOn(location, members.ids());
    }

    /** A group's new membership. */
    public Members membersOf(GroupId group) {
        return Optional.ofNullable(sources.get(group)).flatMap(Source::placed).orElse(members);
    }

    public long epoch() {
        return members.epoch();
    }

    /** The message that tells a node excluded by this plan why it serves only eventual reads. */
    public String whyFenced() {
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
     * Applies the plan to one group's log, before a voter starts that group. The source (the node
     * whose log survives) commits its entries up to the plan's index, and appends the new
     * membership. Every other voter drops the entries that it does not know to be committed. After
     * a crash, this method may safely run again, as long as the node has not yet exchanged
     * messages.
     *
     * @param self the id of this node's replica in the group
     * @param applied the last entry that the group's state has durably applied
     * @param copied entries from other replicas, which replace the source's own in their slots
     * @throws IOException also if this node is the source, and has lost the log that it reported
     */
    void carryOut(
            NodeId self,
            GroupId group,
            EngineKind engine,
            Journal journal,
            LogId applied,
            List<Entry> copied)
            throws IOException, JournalCorruptException {
        GroupId log = group.logOf(self);
        RecoveredState found = journal.recovered(log, applied);
        boolean hasTail = found.tailFollows() || engine == EngineKind.PAXOS;
        long committed = Math.max(applied.index(), hasTail ? found.acceptedRounds().learned() : 0);
        Source source = sources.get(group);
        List<JournalRecord> records = new ArrayList<>();
        RecoveredState merged = withCopies(found, copied);
        if (source == null || !source.replica.equals(self))
            records.add(new JournalRecord.Truncated(committed + 1));
        else if (committed > source.index) return;
        else if (found.hole().isEmpty()
                && source.index <= (hasTail ? lastBeforeGap(merged, committed) : committed)) {
            if (!copied.isEmpty()) records.add(new JournalRecord.Written(copied));
            List<Bytes> commands =
                    group.isFirst() && !losses.isEmpty()
                            ? List.of(CommandCodec.encode(new Command.RecordLosses(losses)))
                            : List.of();
            records.addAll(
                    ForcedMembership.records(
                            self, engine, merged, membersOf(group), source.index + 1, commands));
        } else
            throw new LostPromotionSourceException(
                    "the promotion goes on from entry "
                            + source.index
                            + " of group "
                            + group.value()
                            + ", which this node's journal has lost: recover from a lost majority"
                            + " without this member");
        journal.write(List.of(new GroupAppend(log, records)));
    }

    private static RecoveredState withCopies(RecoveredState found, List<Entry> copied) {
        SortedMap<Long, Entry> byIndex = new TreeMap<>();
        found.tail().forEach(entry -> byIndex.put(entry.index(), entry));
        copied.forEach(entry -> byIndex.put(entry.index(), entry));
        return found.withTail(List.copyOf(byIndex.values()));
    }

    private static long lastBeforeGap(RecoveredState found, long committed) {
        long last = committed;
        for (LogId skipped : found.skipped().lastOfTerms()) last = Math.max(last, skipped.index());
        for (Entry entry : found.tail()) {
            if (entry.index() == last + 1) last++;
        }
        return last;
    }
}
