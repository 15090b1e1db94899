package io.quorate.replica.api;

import io.quorate.core.command.Outcome;

/**
 * The callback for a write. The replica calls either {@link #done} or {@link #failed}, once, on its
 * loop.
 */
public interface WriteCallback {

    /**
     * Clients repeat no write in their last half second, so they learn in time that it was not
     * done.
     */
    long LOCK_WAIT_NANOS = 250_000_000;

    /** The replica applied the committed command. */
    void done(Outcome outcome, ReplicaPosition position);

    /** The write was not done, or its outcome is unknown. The failure says which. */
    void failed(Failure failure);

    /**
     * Whether the replica may still propose the write. The replica asks right before it does so. If
     * not, the write fails with {@link Failure.OutOfOrder}, because an earlier write that had to
     * take effect first was not done. The caller will send that one again. Or the caller has given
     * up, and gets no response.
     */
    default boolean mayPropose() {
        return true;
    }

    /**
     * The leadership in which the write entered the log has ended. The write may still be
     * committed, or another entry may take its place. Until that is decided, the caller must not
     * propose any write that has to follow this one.
     */
    default void leadershipEnded() {}

    /**
     * Writes for which this is equal enter the log in their order, so all wait if one waits for a
     * lock.
     */
    default Object order() {
        return this;
    }

    /** How long the write may wait at the leader for the locks of transactions. */
    default long lockWaitNanos() {
        return LOCK_WAIT_NANOS;
    }
}
