package io.quorate.simulation.client;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;
import io.quorate.core.session.Floor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One operation of a caller, and its outcome. */
public final class Operation {

    /** How fresh a read is to be. */
    public sealed interface Level {
        record Linearizable() implements Level {}

        record Eventual() implements Level {}

        record InSession(Floor floor, long waitNanosMax) implements Level {}

        /** Staleness by the clock of the node that answers. */
        record Bounded(long nanos) implements Level {}
    }

    /** What is wanted. */
    public sealed interface Request {
        /**
         * Stores a value.
         *
         * @param lease that the key is to hang on; 0 for none
         * @param ttlNanos how long the key is to live unless it is put again; 0 for ever, or as
         *     long as the lease
         */
        record Put(Bytes key, Bytes value, long lease, long ttlNanos) implements Step {

            public Put(Bytes key, Bytes value) {
                this(key, value, 0, 0);
            }
        }

        record Delete(Bytes key) implements Step {}

        record Get(Bytes key, Level level) implements Step {}

        record Range(Level level) implements Step {}

        /** Stores a value if a condition holds of the key; else reads it. */
        record PutIf(Bytes key, Condition condition, Bytes value) implements Request {}

        /**
         * Removes a range of keys as one change.
         *
         * @param keys all that the callers of a run may have there, ascending
         */
        record DeleteRange(List<Bytes> keys) implements Request {}

        /** Does all its steps, in order, as one change; one of them at least puts. */
        record Txn(List<Step> steps) implements Request {}

        /**
         * Does a put or a transaction if the key of a lock is the one that was created then.
         *
         * @param change a {@link Put} or a {@link Txn}
         */
        record Fenced(Bytes lock, long created, Request change) implements Request {}
    }

    /** What may be wanted within a transaction too. */
    public sealed interface Step extends Request {}

    /** What must hold of a key for a conditional put. */
    public sealed interface Condition {
        record IsAbsent() implements Condition {}

        record HasRevision(long modRevision) implements Condition {}

        record HasValue(Bytes value) implements Condition {}
    }

    /** What a node answered. */
    public sealed interface Reply {
        record Done(long revision) implements Reply {}

        record Deleted(long revision, long count) implements Reply {}

        /** What was in a range that was removed. */
        record DeletedAll(long revision, List<KeyVersion> previous) implements Reply {}

        record Found(long revision, Optional<Version> version, long stalenessNanos)
                implements Reply {}

        record FoundAll(long revision, List<KeyVersion> versions, long stalenessNanos)
                implements Reply {}

        /** The condition did not hold of the key, which was read. */
        record Unmet(long revision, Optional<Version> version) implements Reply {}

        /** A transaction was done: what each step came to. */
        record Each(long revision, List<Reply> steps) implements Reply {}
    }

    /** What became of it, as the caller was told. */
    public enum Status {
        OPEN,
        DONE,
        NOT_DONE,
        UNKNOWN
    }

    public final long number;
    public final int caller;
    public final Request request;
    public final Optional<SimulatedSession> session;
    public final Optional<WriteSequence> numbered;
    public final long begunNanos;
    public final long floor;

    /** The highest revision that its session had met before this began. */
    public final long met;

    public Status status = Status.OPEN;

    /** The revision at which it took effect, if it did; only of what puts. */
    public long tookEffectAt;

    /** What it came to, if it was carried out; not of plain puts and deletes without a number. */
    public Optional<Reply> outcome = Optional.empty();

    /** The writes that its session had made and been shown last when it began. */
    public final List<Operation> follows;

    /** Why history did not do it, each time that it was in the log. */
    public final List<Rejection> refusals = new ArrayList<>();

    /**
     * @param session that it is of, if it is of one
     * @param numbered how, if its client has that done
     * @param floor the highest revision that any answer showed before this began
     */
    public Operation(
            long number,
            int caller,
            Request request,
            Optional<SimulatedSession> session,
            Optional<WriteSequence> numbered,
            long begunNanos,
            long floor) {
        this.number = number;
        this.caller = caller;
        this.request = request;
        this.session = session;
        this.numbered = numbered;
        this.begunNanos = begunNanos;
        met = session.map(SimulatedSession::met).orElse(0L);
        follows = session.map(SimulatedSession::lastMet).orElse(List.of());
        this.floor = floor;
    }

    /** What is wanted, whatever it is behind. */
    Request change() {
        return request instanceof Request.Fenced behind ? behind.change() : request;
    }

    /** A node says that it is not done. */
    void requireRefused(Rejection why) {
        InvariantViolation.require(
                refusals.contains(why), "%s is refused for %s, and not by history", this, why);
    }

    @Override
    public String toString() {
        return "operation "
                + number
                + " of c"
                + caller
                + session.map(its -> " in " + its).orElse("")
                + numbered.map(its -> ", " + its).orElse("")
                + ", "
                + request
                + ", floor "
                + floor;
    }
}
