package io.quorate.replica.standby;

import io.quorate.core.engine.GroupId;

import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * An operator's request to promote a standby site to primary.
 *
 * @param allowsTorn whether cross-group transactions may survive only in part
 * @param isDryRun whether to only report what a promotion would lose
 */
public record PromotionRequest(
        String site, boolean allowsTorn, boolean isDryRun, Callback callback) {

    /** Receives the promotion's result. Exactly one method is called, on the event loop. */
    public interface Callback {

        /** The promotion is decided and the new voters restart, unless it was a dry run. */
        void done(Result result);

        /**
         * @param why a sentence for the operator
         * @param hasFrozen whether nodes may already have frozen their logs. They stay frozen until
         *     the operator repeats the promotion
         */
        void failed(String why, boolean hasFrozen);
    }

    /**
     * The data that a promotion keeps.
     *
     * @param lagMillis for each group, the age beyond which all writes are kept; empty if unknown
     * @param lastRevisions for each group, the last revision that is kept; absent if unknown
     * @param torn the groups affected by transactions that survive only in part
     * @param wasChosen whether an earlier request had already chosen the plan
     */
    public record Result(
            PromotionPlan plan,
            SortedMap<GroupId, Optional<Long>> lagMillis,
            SortedMap<GroupId, Long> lastRevisions,
            SortedSet<GroupId> torn,
            boolean wasChosen) {}
}
