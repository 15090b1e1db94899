package io.quorate.replica.api;

import io.quorate.replica.snapshot.SnapshotProgress;

import java.util.List;
import java.util.Optional;

/**
 * The work that a replica has in flight, for metrics and status.
 *
 * @param reads client reads that wait for a response
 * @param sessionReads the reads that wait for their session's minimum revision
 * @param sessionWaits all reads since startup that had to wait for such a revision
 * @param watches open watches
 * @param watchesBehind the watches that lag, and read old changes from the store
 * @param sending the snapshots that this node is sending
 * @param receiving the snapshot that this node is receiving
 * @param scrubBytes the bytes that the current scrub has read; 0 if there is none
 */
public record InFlightStats(
        int reads,
        int sessionReads,
        long sessionWaits,
        int watches,
        int watchesBehind,
        List<SnapshotProgress> sending,
        Optional<SnapshotProgress> receiving,
        long scrubBytes) {}
