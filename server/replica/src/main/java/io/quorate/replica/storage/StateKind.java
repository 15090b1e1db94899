package io.quorate.replica.storage;

import io.quorate.core.engine.LogId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.UnfinishedDeletion;
import io.quorate.core.state.digest.DigestCoverage;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.store.Store;
import io.quorate.replica.dynamo.RingSalvage;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.snapshot.Manifest;

import java.util.Optional;

/**
 * Whether a store belongs to a consensus group or to a quorum keyspace. This decides how its
 * snapshots are read and verified.
 */
public enum StateKind {
    /** The state of a consensus group. */
    KEY_VALUE {
        @Override
        LogId durableApplied(Store store) {
            return KeyValueMachine.durableApplied(store);
        }

        @Override
        boolean removeUnfinished(Store store) {
            return UnfinishedDeletion.remove(store);
        }

        @Override
        Summary summary(Store store) {
            var state = new KeyValueMachine(store, 0);
            return new Summary(state.applied(), state.revision(), SnapshotContents.of(state));
        }

        @Override
        Optional<String> whyCorrupt(Store store, Manifest manifest) {
            if (!DigestCoverage.computeIfMissing(store))
                return Optional.of(StateDirectories.NOT_WRITABLE);
            var state = new KeyValueMachine(store, 0);
            boolean matches =
                    state.applied().equals(manifest.applied())
                            && state.revision() == manifest.revision();
            if (!matches) {
                LogId last = state.applied();
                return Optional.of(
                        "it contains entries up to " + last + ", not " + manifest.applied());
            }
            try (DigestScan scan = state.view().scan()) {
                while (scan.readMore(Long.MAX_VALUE)) {}
                if (scan.digest().equals(state.digest())) return Optional.empty();
                return Optional.of(
                        "its rows have the digest " + scan.digest() + ", not " + state.digest());
            }
        }
    },

    /** One member's rows of a quorum keyspace. Each row has its own checksum. */
    RING {
        @Override
        LogId durableApplied(Store store) {
            return RingStore.durable(store);
        }

        @Override
        boolean isComplete(Store store) {
            return RingSalvage.isRepaired(store);
        }

        // Report an index of at least 1, because a snapshot manifest with index 0 is invalid, and
        // even an empty keyspace must be backed up.
        @Override
        Summary summary(Store store) {
            long index = Math.max(1, RingStore.applied(store).index());
            return new Summary(new LogId(1, index), 0, SnapshotContents.NONE);
        }

        @Override
        Optional<String> whyCorrupt(Store store, Manifest manifest) {
            boolean matches = summary(store).applied().equals(manifest.applied());
            return matches ? Optional.empty() : Optional.of("it is not the ring that it should be");
        }
    };

    /** A snapshot's metadata, read from its rows. */
    record Summary(LogId applied, long revision, SnapshotContents contents) {}

    abstract LogId durableApplied(Store store);

    /** Removes what a half-applied log entry has left. False if the store refuses writes. */
    boolean removeUnfinished(Store store) {
        return true;
    }

    /** Whether a state has all its rows, so that the one that it replaced can go. */
    boolean isComplete(Store store) {
        return true;
    }

    abstract Summary summary(Store store);

    /** What is wrong with the rows of a received snapshot; empty if nothing is. */
    abstract Optional<String> whyCorrupt(Store store, Manifest manifest);
}
