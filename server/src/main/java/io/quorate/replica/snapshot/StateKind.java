package io.quorate.replica.snapshot;

import io.quorate.core.directory.Home;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.DigestScan;
import io.quorate.core.state.Digested;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.Store;
import io.quorate.replica.quorum.RingStore;

import java.util.List;
import java.util.Optional;

/** The kind of state in a store, as far as snapshots must read and verify it. */
public enum StateKind {
    /** The state of a consensus group. */
    KEY_VALUE {
        @Override
        LogId durableApplied(Store store) {
            return KeyValueMachine.durableApplied(store);
        }

        @Override
        Summary summary(Store store) {
            var state = new KeyValueMachine(store, 0);
            return new Summary(state.applied(), state.revision(), state.directory().homes());
        }

        @Override
        Optional<String> whyNotSound(Store store, Manifest manifest) {
            if (!Digested.prepare(store))
                return Optional.of("this node could not store its digest");
            var state = new KeyValueMachine(store, 0);
            boolean isThis =
                    state.applied().equals(manifest.applied())
                            && state.revision() == manifest.revision();
            if (!isThis) {
                return Optional.of(
                        "it contains entries up to "
                                + state.applied()
                                + ", not "
                                + manifest.applied());
            }
            try (DigestScan scan = state.view().scan()) {
                while (scan.readOn(Long.MAX_VALUE)) {}
                return scan.digest().equals(state.digest())
                        ? Optional.empty()
                        : Optional.of(
                                "its rows have the digest "
                                        + scan.digest()
                                        + ", not "
                                        + state.digest());
            }
        }
    },

    /** One member's rows of a ring. They have checksums of their own. */
    RING {
        @Override
        LogId durableApplied(Store store) {
            return RingStore.durable(store);
        }

        // A ring without entries belongs in a backup too, and a manifest has to name one.
        @Override
        Summary summary(Store store) {
            return new Summary(
                    new LogId(1, Math.max(1, RingStore.applied(store).index())), 0, List.of());
        }

        @Override
        Optional<String> whyNotSound(Store store, Manifest manifest) {
            boolean isThis = summary(store).applied().equals(manifest.applied());
            return isThis ? Optional.empty() : Optional.of("it is not the ring that it should be");
        }
    };

    /** A snapshot's metadata, read from its rows. */
    record Summary(LogId applied, long revision, List<Home> homes) {}

    abstract LogId durableApplied(Store store);

    abstract Summary summary(Store store);

    /** What is wrong with the rows of a received snapshot; empty if nothing is. */
    abstract Optional<String> whyNotSound(Store store, Manifest manifest);
}
