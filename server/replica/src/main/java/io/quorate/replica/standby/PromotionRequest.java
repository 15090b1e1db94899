package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * An operator's request to promote a standby site to primary. A recovery from lost majorities is
 * the promotion of the members that are left.
 *
 * @param lost present for a recovery. All other members of the site must take part
 * @param allowsTorn whether cross-group transactions may survive only in part
 * @param isForced whether groups may lose what members outside the plan have of them
 * @param isDryRun whether to only report what a promotion would lose
 */
public record PromotionRequest(
        String site,
        Optional<SortedSet<NodeId>> lost,
        boolean allowsTorn,
        boolean isForced,
        boolean isDryRun,
        Callback callback) {

    /** Receives the promotion's result. Exactly one method is called, on the event loop. */
    public interface Callback {

        /** Called after a dry run, or once the promotion is decided and the new voters restart. */
        void done(Result result);

        /**
         * @param why a sentence for the operator
         * @param hasFrozen whether nodes may already have frozen their logs. They stay frozen until
         *     the operator repeats the promotion
         */
        void failed(String why, boolean hasFrozen);
    }

    /**
     * What data survives the promotion of a standby site to primary.
     *
     * @param lagMillis each group's replication lag; older writes are kept. Empty if unknown
     * @param lastRevisions for each group, the last revision that is kept; absent if unknown
     * @param losses the keyspaces that may lose anything
     * @param surpluses what reachable members have beyond the plan, which leaves them out
     * @param silent the members of other sites that a recovery removes, and that did not report
     * @param wasChosen whether an earlier promotion request had already chosen {@code plan}
     */
    public record Result(
            PromotionPlan plan,
            SortedMap<GroupId, Optional<Long>> lagMillis,
            SortedMap<GroupId, Long> lastRevisions,
            List<KeyspaceLoss> losses,
            List<Surplus> surpluses,
            List<NodeId> silent,
            boolean wasChosen) {

        static Result ofCompleted(PromotionPlan plan) {
            return new Result(
                    plan,
                    new TreeMap<>(),
                    new TreeMap<>(),
                    plan.losses(),
                    List.of(),
                    List.of(),
                    true);
        }

        /** The keyspaces affected by cross-group transactions that survive only in part. */
        public List<String> torn() {
            return losses.stream()
                    .filter(KeyspaceLoss::isTorn)
                    .map(KeyspaceLoss::keyspace)
                    .toList();
        }
    }

    /** A member of {@code site} has this many revisions of a keyspace beyond those that stay. */
    public record Surplus(String keyspace, NodeId member, String site, long changes) {}
}
