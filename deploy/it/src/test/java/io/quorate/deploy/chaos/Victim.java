package io.quorate.deploy.chaos;

/** The member that gets a fault. It is chosen when the fault is injected. */
sealed interface Victim {

    /** Whoever leads then. */
    record Leader() implements Victim {}

    /**
     * One of those that do not lead.
     *
     * @param draw which: its remainder by their number
     */
    record Follower(int draw) implements Victim {}
}
