package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's durable state for site promotions, each of which is decided by Paxos.
 *
 * @param plan the last chosen plan that the node knows
 * @param isCut whether the node has truncated its logs as that plan requires
 * @param promised its Paxos promise for the next promotion; while it has one, its logs are frozen
 * @param vote the plan that it has accepted for the next promotion
 * @param copied entries of Paxos groups that it has copied from other nodes, and would keep as a
 *     source. They enter its journal when it carries out the plan
 */
public record PromotionState(
        Optional<PromotionPlan> plan,
        boolean isCut,
        Optional<Ballot> promised,
        Optional<Vote> vote,
        SortedMap<GroupId, List<LogTail.Accepted>> copied) {

    /** A state without copied entries. */
    public PromotionState(
            Optional<PromotionPlan> plan,
            boolean isCut,
            Optional<Ballot> promised,
            Optional<Vote> vote) {
        this(plan, isCut, promised, vote, Collections.emptySortedMap());
    }

    PromotionState withCopied(SortedMap<GroupId, List<LogTail.Accepted>> entries) {
        return new PromotionState(plan, isCut, promised, vote, entries);
    }

    /** The state of a node that knows of no promotion. */
    public static final PromotionState NONE =
            new PromotionState(Optional.empty(), false, Optional.empty(), Optional.empty());

    /** A Paxos ballot, which identifies one attempt of one coordinator. */
    public record Ballot(long round, NodeId coordinator) implements Comparable<Ballot> {

        @Override
        public int compareTo(Ballot other) {
            int byRound = Long.compare(round, other.round);
            return byRound != 0 ? byRound : coordinator.compareTo(other.coordinator);
        }
    }

    public record Vote(Ballot ballot, PromotionPlan plan) {}

    /** The state of a node that has just learned the chosen plan for promoting a standby site. */
    static PromotionState of(PromotionPlan chosen) {
        return new PromotionState(Optional.of(chosen), false, Optional.empty(), Optional.empty());
    }

    /**
     * The promotion state of the sole survivor after the majority was lost. The survivor's journal
     * must already list it as the only member.
     */
    public static PromotionState ofSurvivor(String site, Members alone) {
        return of(new PromotionPlan(site, alone, new TreeMap<>())).cut();
    }

    /** The site promotion plan to apply to a node's journal before its groups start, if any. */
    public Optional<PromotionPlan> pending(NodeId self) {
        return plan.filter(its -> !isCut && its.includes(self));
    }

    /**
     * Changes a group's log as the chosen plan requires, if that is still to do. Call it before
     * every start of a replica from the journal.
     *
     * @param self the id of this node's replica in the group
     * @param applied the last entry that the group's state has durably applied
     */
    public void carryOut(
            NodeId self, GroupId group, EngineKind engine, Journal journal, LogId applied)
            throws IOException, JournalCorruptException {
        if (pending(self.node()).isPresent()) {
            List<Entry> entries =
                    copied.getOrDefault(group, List.of()).stream()
                            .map(LogTail.Accepted::entry)
                            .toList();
            plan.orElseThrow().carryOut(self, group, engine, journal, applied, entries);
        } else if (beginsEmpty(self, group)
                && journal.recovered(group.logOf(self), applied).hole().isEmpty()) {
            plan.orElseThrow().carryOut(self, group, engine, journal, applied, List.of());
        }
    }

    /**
     * Whether the plan lets a group go on from this replica's empty log. If the kept tail of group
     * 1 creates the group, the replica is opened only after the other logs were cut.
     */
    boolean beginsEmpty(NodeId self, GroupId group) {
        return plan.map(its -> its.sources().get(group))
                .filter(source -> source.replica().equals(self) && source.index() == 0)
                .isPresent();
    }

    /** This state after the node has truncated its logs as the {@link #pending} plan requires. */
    public PromotionState cut() {
        return new PromotionState(plan, true, promised, vote);
    }

    /**
     * The epoch that the last chosen promotion plan starts; 0 if there is no plan. The epoch rises
     * at each restore or disaster failover.
     */
    public long epoch() {
        return plan.map(PromotionPlan::epoch).orElse(0L);
    }

    StandbyMessage.Mode mode(NodeId self) {
        if (plan.isPresent() && !plan.get().includes(self)) return StandbyMessage.Mode.FENCED;
        return promised.isPresent() || pending(self).isPresent()
                ? StandbyMessage.Mode.FROZEN
                : StandbyMessage.Mode.ACTIVE;
    }

    /** Whether the node has promised a higher ballot than this one. */
    boolean forbids(Ballot ballot) {
        return promised.filter(its -> its.compareTo(ballot) > 0).isPresent();
    }

    PromotionState promise(Ballot ballot) {
        return forbids(ballot)
                ? this
                : new PromotionState(plan, isCut, Optional.of(ballot), vote, copied);
    }

    PromotionState accept(Vote asked) {
        return forbids(asked.ballot)
                ? this
                : new PromotionState(
                        plan, isCut, Optional.of(asked.ballot), Optional.of(asked), copied);
    }
}
