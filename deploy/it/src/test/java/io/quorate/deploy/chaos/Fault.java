package io.quorate.deploy.chaos;

import java.time.Duration;

/** One thing that goes wrong with a cluster, and ends. */
sealed interface Fault {

    /** A minority gets a fault; the others go on. */
    record One(FaultType type, Victim victim, Duration duration) implements Fault {}

    /** The leader gets a fault and, before that is healed, a follower too. */
    record Two(FaultType leader, FaultType follower, Victim.Follower victim, Duration duration)
            implements Fault {}

    /** All members get a fault at once. */
    record All(FaultType type, Duration duration) implements Fault {}

    /**
     * One direction of one link is cut: what one sends to the other does not arrive.
     *
     * @param isFromLeader whether it is the leader's packets to the follower, or the follower's
     */
    record OneWay(boolean isFromLeader, Victim.Follower follower, Duration duration)
            implements Fault {}

    /**
     * No packet passes between one half of the members and the other; clients reach both.
     *
     * @param leads whether the leader is in the smaller half
     * @param first the first follower that is in it
     */
    record Halves(boolean leads, Victim.Follower first, Duration duration) implements Fault {}

    /** One after the other is stopped, started, and waited for. */
    record RollingRestart() implements Fault {}
}
