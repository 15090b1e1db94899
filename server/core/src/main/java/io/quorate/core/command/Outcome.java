package io.quorate.core.command;

import io.quorate.core.engine.GroupId;

import java.util.List;
import java.util.Optional;

/** The result of an applied entry. It is the same on every replica. */
public sealed interface Outcome {

    /**
     * A put took effect. {@code previous} is the version that it replaced, if the key existed and
     * the request asked for that version.
     */
    record Put(long revision, Optional<Version> previous) implements Outcome {

        public Put(long revision) {
            this(revision, Optional.empty());
        }
    }

    /**
     * A delete took effect, and removed {@code count} keys.
     *
     * @param revision the delete's own revision; if it removed no key, the revision before it
     * @param previous the removed keys with their versions, ascending, if the command asked for
     *     them
     */
    record Deleted(long revision, long count, List<KeyVersion> previous) implements Outcome {

        /** The outcome of a delete that does not return the deleted keys' previous versions. */
        public Deleted(long revision, long count) {
            this(revision, count, List.of());
        }
    }

    /**
     * The result of a read within a transaction.
     *
     * @param revision the revision at which the transaction read
     * @param found the keys, ascending, up to the limit; none if only their count was wanted
     * @param count how many keys, up to the limit
     * @param more whether the limit left keys out
     */
    record Read(long revision, List<KeyVersion> found, long count, boolean more)
            implements Outcome {}

    /**
     * A transaction was executed. {@code results} has one outcome for each operation of the branch
     * that ran. A transaction that changed nothing reports the existing {@code revision}.
     */
    record Txn(long revision, Branch branch, List<Outcome> results) implements Outcome {}

    /** Which of a transaction's two lists of operations was executed. */
    enum Branch {
        /** All compares held. */
        SUCCESS,
        /** At least one compare failed. */
        FAILURE
    }

    /** A two-phase commit has begun. The response follows when every group has finished. */
    record Begun(TxnId id) implements Outcome {}

    /**
     * All parts of a transaction across groups took effect.
     *
     * @param revisions for each part, the revision that it created, or the current one if it
     *     changed nothing
     * @param results one for each operation, in the order of the parts; none if they were not kept
     */
    record Committed(List<Long> revisions, List<Outcome> results) implements Outcome {

        public Committed withoutResults() {
            return new Committed(revisions, List.of());
        }
    }

    /**
     * A compare of a transaction across groups failed, so no part took effect.
     *
     * @param compare the compare's index within its group's part
     * @param revision the revision at which that group read
     */
    record Unmet(GroupId group, int compare, long revision) implements Outcome {}

    /** A client was registered under this id, for exactly-once writes. */
    record Registered(long client) implements Outcome {}

    /** A lease's full time to live, and what is left of it by the replicated clock. */
    record Leased(long lease, long ttlNanos, long leftNanos) implements Outcome {}

    /** History before {@code floor} was compacted. {@code revision} is the newest revision. */
    record Compacted(long floor, long revision) implements Outcome {}

    /** A keyspace after it was created, altered or deleted, and the revision of that change. */
    record OfKeyspace(long revision, Keyspace keyspace) implements Outcome {}

    /** A step of a load was taken, for the first {@code done} of its keys, events or leases. */
    record Loaded(int done) implements Outcome {}

    /** The state machine refused the command, which changed nothing. */
    record Refused(Rejection rejection) implements Outcome {}

    /** The entry has no result. */
    record Nothing() implements Outcome {}
}
