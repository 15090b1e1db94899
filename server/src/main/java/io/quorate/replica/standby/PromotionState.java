package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import java.util.Optional;
import java.util.TreeMap;

/**
 * A node's durable state for site promotions, each of which is decided by Paxos.
 *
 * @param plan the last chosen plan that the node knows
 * @param isCut whether the node has truncated its logs as that plan requires
 * @param promised its Paxos promise for the next promotion; while it has one, its logs are frozen
 * @param vote the plan that it has accepted for the next promotion
 */
public record PromotionState(
        Optional<PromotionPlan> plan,
        boolean isCut,
        Optional<Ballot> promised,
        Optional<Vote> vote) {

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
        return forbids(ballot) ? this : new PromotionState(plan, isCut, Optional.of(ballot), vote);
    }

    PromotionState accept(Vote asked) {
        return forbids(asked.ballot)
                ? this
                : new PromotionState(plan, isCut, Optional.of(asked.ballot), Optional.of(asked));
    }
}
