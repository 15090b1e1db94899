package io.quorate.replica;

import io.quorate.replica.digest.DigestStatus;

/** The callback for a comparison of the members' state digests. The replica calls it once, on its loop. */
public interface DigestAnswer {

    /** The members compared their states, or there is nothing to wait for. */
    void compared(DigestStatus status, Standing standing);
}
