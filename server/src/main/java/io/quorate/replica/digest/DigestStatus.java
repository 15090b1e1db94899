package io.quorate.replica.digest;

import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;

/**
 * What a replica knows about its own state and the other members' states.
 *
 * @param reports the members' latest reports in the log
 * @param verdict the verdict on those reports
 * @param isHealthy whether this replica serves its state
 * @param appliedIndex the last entry that this replica has applied
 * @param digest the digest of its own state after that entry
 * @param scrubBytes the bytes that the current scrub has read; 0 if there is none
 */
public record DigestStatus(
        DigestReports reports,
        DigestVerdict verdict,
        boolean isHealthy,
        long appliedIndex,
        Digest digest,
        long scrubBytes) {}
