package io.quorate.replica.api;

import io.quorate.core.command.Outcome;

/**
 * The callback for a write. The replica calls either {@link #done} or {@link #failed}, once, on its
 * loop.
 */
public interface WriteCallback {

    /**
     * The default wait for locks. Clients stop retrying half a second before their deadline, and
     * this wait is shorter, so even their last attempt learns in time that it failed.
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
     * Whether the write may still be proposed; asked right before proposing. If not, it fails with
     * {@link Failure.OutOfOrder}. Either an earlier write that must precede it has failed, and the
     * caller will resend that one, or the caller has given up and gets no response.
     */
    default boolean mayPropose() {
        return true;
    }

    /**
     * The leader that appended the write has stepped down. The write may still commit, or be
     * overwritten. Until that is decided, the caller must not propose any write that must follow
     * it.
     */
    default void leadershipEnded() {}

    /**
     * Writes that return equal objects here enter the log in order: if one waits for a lock, the
     * later ones wait too.
     */
    default Object order() {
        return this;
    }

    /** How long the write may wait at the leader for the locks of transactions. */
    default long lockWaitNanos() {
        return LOCK_WAIT_NANOS;
    }
}
