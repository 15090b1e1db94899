package io.quorate.replica;

import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.storage.StateWorker;
import io.quorate.replica.watch.WatchHub;

/** The ports through which a replica reaches the disk, the network and its observers. */
public record ReplicaPorts(
        JournalPort journal,
        Outbox outbox,
        Flusher flusher,
        StateWorker states,
        ReplicaObserver observer,
        WatchHub watches) {}
