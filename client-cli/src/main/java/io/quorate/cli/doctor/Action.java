package io.quorate.cli.doctor;

import java.util.List;

/** One action that the doctor tells the operator to take, on one machine. */
sealed interface Action {

    /** Runs kvctl with these arguments, and the operator's credentials. */
    record Kvctl(List<String> argv) implements Action {}

    /**
     * Starts a member's kvd with its usual flags plus {@code argv}. If {@code member} is {@link
     * #ALL}, starts every member.
     */
    record Start(String member, List<String> argv) implements Action {
        static final String ALL = "all";
    }

    record Stop(String member) implements Action {}

    /** Runs kvd once, with the member's usual flags plus {@code argv}. */
    record Kvd(String member, List<String> argv) implements Action {}

    /** Starts a new member on an empty data directory. */
    record Join(String id, String peerAddress, List<String> argv) implements Action {}

    record FreeSpace(String member, long bytes) implements Action {}

    /**
     * Restores a backup into a new cluster: kvctl, run with {@code argv}, prints the command that
     * starts each node.
     */
    record Restore(List<String> argv) implements Action {}

    /** Keeps the clients of some keyspaces from writing, until the step is done. */
    record StopClients(List<String> keyspaces) implements Action {}

    /**
     * A marker in a step's list of actions, which tells the operator to keep the actions after the
     * marker and to finish them. Those actions put a keyspace's keys back. The cluster looks
     * healthy even without the keys, so a later run of the doctor will not advise those actions
     * again.
     */
    record MustFinish() implements Action {}

    record Wait() implements Action {}

    /**
     * Manual work outside Quorate, such as repairing a network. The step's summary describes the
     * work.
     */
    record Manual(List<String> members) implements Action {}
}
