package io.quorate.cli.doctor;

import java.util.Collection;
import java.util.List;

/**
 * One remedy for a problem that {@code kvctl doctor} has found. The doctor remembers nothing
 * between runs, and might not recognize a half-finished remedy. So a step lists all the actions
 * that the operator must take before running the doctor again.
 *
 * @param torn the keyspaces in which the step could leave a transaction partly applied: kept in one
 *     consensus group, and lost in another
 */
record Step(Kind kind, String summary, List<Loss> losses, List<String> torn, List<Action> actions) {

    enum Kind {
        WAIT,
        MANUAL,
        START_MEMBERS,
        STOP_MEMBER,
        /**
         * The operator runs the doctor again with {@code --gone}, to declare that some members will
         * never return. This step itself loses no data. Its {@code losses} show in advance what the
         * doctor's next steps would lose.
         */
        DECLARE_GONE,
        FREE_SPACE,
        REPLACE_MEMBER,
        REMOVE_MEMBER,
        ADD_MEMBERS,
        MOVE_REPLICA,
        CANCEL_MOVE,
        RESUME_PLANNER,
        CHOOSE_STATE,
        PROMOTE_SITE,
        RECOVER_MEMBERS,
        SOLE_SURVIVOR,
        RECOVER_KEYSPACE,
        RESTORE_KEYSPACE,
        RESTORE_CLUSTER,
        SAVE_BACKUP
    }

    /** A step that loses no data. */
    static Step of(Kind kind, String summary, List<Action> actions) {
        return new Step(kind, summary, List.of(), List.of(), actions);
    }

    static Step waiting(String summary) {
        return of(Kind.WAIT, summary, List.of(new Action.Wait()));
    }

    /**
     * A step that the operator does by hand, such as repairing a disk, as the summary describes.
     */
    static Step manual(String summary, List<String> members) {
        return of(Kind.MANUAL, summary, List.of(new Action.Manual(members)));
    }

    /**
     * A copy of this step whose summary starts with {@code check}, a sentence on what the operator
     * must verify first.
     */
    Step after(String check) {
        return withSummary(check + " " + summary);
    }

    Step withSummary(String other) {
        return new Step(kind, other, losses, torn, actions);
    }

    Step losing(Collection<Loss> lost) {
        return new Step(kind, summary, Loss.merge(lost), torn, actions);
    }

    Step tearing(Collection<String> keyspaces) {
        return new Step(kind, summary, losses, List.copyOf(keyspaces), actions);
    }
}
