package io.quorate.replica.api;

import io.quorate.replica.digest.DigestStatus;

/**
 * The callback for a comparison of the members' state digests. The replica calls it once, on its
 * loop.
 */
public interface DigestCallback {

    /** The members compared their states, or there is nothing to wait for. */
    void compared(DigestStatus status, ReplicaPosition position);
}
