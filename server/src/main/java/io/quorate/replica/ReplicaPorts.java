package io.quorate.replica;

import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.digest.ScrubReads;
import io.quorate.replica.history.HistoryReads;
import io.quorate.replica.snapshot.SnapshotPort;
import io.quorate.replica.watch.WatchHub;

/** The interfaces through which a replica reaches the disk, the network and its observers. */
public record ReplicaPorts(
        JournalPort journal,
        Outbox outbox,
        Flusher flusher,
        SnapshotPort snapshots,
        ScrubReads scrubReads,
        HistoryReads history,
        ReplicaObserver observer,
        WatchHub watches) {}
