package io.quorate.replica.api;

import io.quorate.core.command.Outcome;

/** The replica calls either {@link #done} or {@link #failed} for a write, once, on its loop. */
public interface WriteCallback {

    /**
     * How long a write waits for locks by default. A client's last retry starts at least half a
     * second before its deadline. This wait is shorter, so that even the last retry gets a response
     * in time.
     */
    long LOCK_WAIT_NANOS = 250_000_000;

    /** A callback that runs one action, whether the write is done or has failed. */
    static WriteCallback always(Runnable action) {
        return new WriteCallback() {
            @Override
            public void done(Outcome outcome, ReplicaPosition position) {
                action.run();
            }

            @Override
            public void failed(Failure failure) {
                action.run();
            }
        };
    }

    /** The replica applied the committed command. */
    void done(Outcome outcome, ReplicaPosition position);

    /** The write was not done, or its outcome is unknown. The failure says which. */
    void failed(Failure failure);

    /**
     * Whether the write may still be proposed. The replica asks right before proposing, and on
     * false fails the write with {@link Failure.OutOfOrder}. Return false if the caller has given
     * up, or if a write that must precede this one has failed and will be resent. A transaction
     * across groups is asked again before its commit is proposed.
     */
    default boolean mayPropose() {
        return true;
    }

    /**
     * The leader that appended the write has stepped down. The write may still commit or be
     * overwritten. Until the outcome is known, the caller must not propose a write that has to
     * follow this one.
     */
    default void leadershipEnded() {}

    /**
     * An object that identifies a sequence of ordered writes. Writes that return equal objects
     * enter the log in the order of their arrival, even if one of them has to wait for a lock.
     */
    default Object order() {
        return this;
    }

    /** How long the write may wait at the leader for the locks of transactions. */
    default long lockWaitNanos() {
        return LOCK_WAIT_NANOS;
    }
}
