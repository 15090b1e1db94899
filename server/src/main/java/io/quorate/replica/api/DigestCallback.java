package io.quorate.replica.api;

import io.quorate.replica.digest.DigestStatus;

/**
 * The callback for a comparison of the members' state digests. The replica calls it once, on its
 * loop.
 */
public interface DigestCallback {

    /** Receives the status after the comparison, or at once if the call cannot wait for one. */
    void compared(DigestStatus status, ReplicaPosition position);
}
