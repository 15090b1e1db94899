package io.quorate.replica.digest;

import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;

/**
 * What a replica knows about its own state and the other members' states.
 *
 * @param reports the members' latest reports in the log
 * @param verdict the verdict on those reports
 * @param isHealthy whether this replica serves its state
 */
public record DigestStatus(DigestReports reports, DigestVerdict verdict, boolean isHealthy) {}
