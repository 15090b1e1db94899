package io.quorate.replica.standby;

import io.quorate.core.engine.GroupId;

import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * An operator's request to promote a site.
 *
 * @param allowsTorn whether parts of transactions across groups may stay without the others
 * @param isDryRun whether it only asks what a promotion would lose
 */
public record PromotionRequest(
        String site, boolean allowsTorn, boolean isDryRun, Callback callback) {

    /** Exactly one of its methods is called, on the loop. */
    public interface Callback {

        /** The plan is chosen, and its voters restart. After a dry run, nothing has changed. */
        void done(Result result);

        /**
         * @param why a sentence for the operator
         * @param hasFrozen whether nodes may have frozen, so that the request has to be repeated
         */
        void failed(String why, boolean hasFrozen);
    }

    /**
     * What a promotion keeps.
     *
     * @param lagMillis for each group: it has every write that is older; empty if not known
     * @param lastRevisions for each group, the last one that stays; absent if not known
     * @param torn the groups with parts of transactions, or without
     * @param wasChosen whether an earlier request has decided on the plan
     */
    public record Result(
            PromotionPlan plan,
            SortedMap<GroupId, Optional<Long>> lagMillis,
            SortedMap<GroupId, Long> lastRevisions,
            SortedSet<GroupId> torn,
            boolean wasChosen) {}
}
