package io.quorate.core.dynamo;

import io.quorate.core.Bytes;

import java.util.Optional;
import java.util.OptionalInt;

/** A client's request. The caller checks the sizes of keys and values, and the machine the rest. */
public sealed interface Call {

    Terms terms();

    /**
     * @param quorum R of a read or W of a write; if empty, that of the keyspace
     * @param timeoutNanos 0 for the default of 1 s; more than 5 s count as 5 s
     */
    record Terms(OptionalInt quorum, long timeoutNanos, Session session) {}

    /** When a read answers. */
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
     *     sibling, and a delete removes what a read of the lesser of R and W replicas finds
     */
    record Write(Bytes key, Optional<Bytes> value, Bytes context, Counting counting, Terms terms)
            implements Call {}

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
