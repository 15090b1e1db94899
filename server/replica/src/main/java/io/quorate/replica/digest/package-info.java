/**
 * Corruption detection: checks that all replicas hold the same data. Members compare digests of
 * their states through the log, and each scrubs its own rows from time to time. This package is
 * deterministic, works through ports, and knows no engine and no database. Start reading at {@link
 * io.quorate.replica.digest.CorruptionChecker}; {@link io.quorate.core.command.Digest} is the hash.
 */
package io.quorate.replica.digest;
