package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;

import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;

/** A client's request. The caller checks the sizes of keys and values, and the machine the rest. */
public sealed interface Call {
    /** The longest time that a request waits for the writes that its session requires. */
    long SESSION_WAIT_NANOS = 500_000_000;


    Terms terms();

    /**
     * @param quorum R of a read or W of a write; if empty, that of the keyspace
     * @param timeoutNanos 0 for the default of 1 s; more than 5 s count as 5 s
     * @param sessionWaitNanos how long replicas that are behind the session may take to catch up;
     *     more than 500 ms count as 500 ms
     */
    record Terms(OptionalInt quorum, long timeoutNanos, Session session, long sessionWaitNanos) {

        /** With the longest wait for the session. */
        public Terms(OptionalInt quorum, long timeoutNanos, Session session) {
            this(quorum, timeoutNanos, session, SESSION_WAIT_NANOS);
        }
    }

    /** Whether a read waits for its read repair. */
    enum Repair {
        /** If R is a majority: once every later read of R replicas must find what it shows. */
        CONFIRMED,
        /** As soon as R replicas have answered. */
        BACKGROUND
    }

    /** What counts toward W. */
    enum Counting {
        REPLICAS,
        /** Hints too: a sloppy quorum (Dynamo, section 4.6). */
        SLOPPY
    }

    /**
     * A put or a delete.
     *
     * @param value empty for a delete
     * @param context from an earlier reply for this key, or no bytes. Without one, a put adds a
     *     sibling, and a delete removes what its {@link #read} finds
     * @param r how many replicas that read asks; if empty, the lesser of the keyspace's R and W
     */
    record Write(
            Bytes key,
            Optional<Bytes> value,
            Bytes context,
            Counting counting,
            Terms terms,
            OptionalInt r)
            implements Call {

        /** One that names no R. */
        public Write(
                Bytes key, Optional<Bytes> value, Bytes context, Counting counting, Terms terms) {
            this(key, value, context, counting, terms, OptionalInt.empty());
        }

        /** The read that finds a context for a delete that has none. */
        public Get read(RingSettings settings) {
            Session own = terms.session();
            var session =
                    new Session(
                            own.demandOfRead().with(own.demandOfWrite()),
                            Dots.NONE,
                            EnumSet.of(Session.Guarantee.MONOTONIC_READS));
            int w = counting == Counting.SLOPPY ? 1 : terms.quorum().orElse(settings.w());
            var quorum = OptionalInt.of(r.orElse(Math.clamp(w, 1, settings.r())));
            return new Get(
                    key,
                    Repair.BACKGROUND,
                    new Terms(quorum, terms.timeoutNanos(), session, terms.sessionWaitNanos()));
        }
    }

    /** Its reply has exactly one item, which has no values if the key is absent. */
    record Get(Bytes key, Repair repair, Terms terms) implements Call {}

    /**
     * One page of keys, ascending. It may have fewer than the limit, even none, and not be the
     * last.
     *
     * @param to exclusive; no bytes for no end
     * @param limit the most keys; 0 for as many as a page holds
     */
    record Range(Bytes from, Bytes to, int limit, Repair repair, Terms terms) implements Call {}
}
