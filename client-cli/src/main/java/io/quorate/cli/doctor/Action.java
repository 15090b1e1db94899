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
     * Restores a backup into a new cluster. The operator runs kvctl with {@code argv}, and kvctl
     * prints the command that starts each new node.
     */
    record Restore(List<String> argv) implements Action {}

    /** Tells the operator to stop the clients of these keyspaces until the step is done. */
    record StopClients(List<String> keyspaces) implements Action {}

    /**
     * Tells the operator to save the step's remaining actions, and to finish them all even after an
     * interruption. Those actions refill an emptied or deleted keyspace from an export or a backup.
     * A second run of the doctor would not list them, because the doctor cannot tell that keys are
     * missing.
     */
    record MustFinish() implements Action {}

    record Wait() implements Action {}

    /**
     * Manual work outside Quorate, such as repairing a network. The step's summary describes the
     * work.
     */
    record Manual(List<String> members) implements Action {}
}
