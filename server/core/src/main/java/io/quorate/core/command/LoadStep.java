package io.quorate.core.command;

import io.quorate.core.Bytes;

import java.util.List;
import java.util.Optional;

/** What a {@link Command.Load} does. {@code loading.proto} describes each step. */
public sealed interface LoadStep {

    /** The highest revision and version of a loaded key. It leaves room for all later jumps. */
    long NUMBER_MAX = 1L << 60;

    int SOURCE_CHARACTERS_MAX = 200;

    record Begin() implements LoadStep {}

    /** Keys as they were at the base revision. One with version 0 is removed. */
    record BaseKeys(List<KeyVersion> keys) implements LoadStep {}

    record Events(List<Event> events) implements LoadStep {}

    record Leases(List<SavedLease> leases) implements LoadStep {}

    /** {@code revision} is the last one of the source. */
    record Finish(long revision) implements LoadStep {}

    /** A change of a key, at a position in its revision. Without a value it is a delete. */
    record Event(long revision, int position, Bytes key, Optional<Bytes> value, long lease) {}

    /**
     * A lease. {@code user} and {@code isOfKey} exist since {@link
     * ClusterVersion#WITH_WHOLE_SAVES}.
     *
     * @param user the number of its owner; 0 if everybody may use it
     * @param isOfKey whether it is the time to live of a key
     */
    record SavedLease(long id, long ttlNanos, long user, boolean isOfKey) {

        public SavedLease(long id, long ttlNanos) {
            this(id, ttlNanos, 0, false);
        }

        boolean isPlain() {
            return user == 0 && !isOfKey;
        }
    }
}
