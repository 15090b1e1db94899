package io.quorate.replica.digest;

import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;

/**
 * What a replica knows about all members' states: their latest reports in the log, the verdict on
 * those reports, and whether this replica serves its state ({@code isHealthy}).
 */
public record DigestStatus(DigestReports reports, DigestVerdict verdict, boolean isHealthy) {}
