package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The one response to a {@link RingRequest}. */
public sealed interface RingReply {

    /** How a write can end. */
    sealed interface WriteReply extends RingReply {}

    /**
     * What became of a write that has a dot.
     *
     * @param context supersedes this write and what it superseded, but no other sibling
     * @param superseded how many values it superseded at its coordinator
     * @param siblings how many values the key then had there
     * @param replicas those that have synced it, the coordinator first
     * @param hints the other members that have synced a hint of it
     */
    record Receipt(
            Dot dot,
            Bytes context,
            int superseded,
            int siblings,
            List<NodeId> replicas,
            List<NodeId> hints) {}

    /**
     * W copies of the write are synced.
     *
     * @param sum of a counter, as far as its coordinator knows
     */
    record Done(Receipt receipt, RingSession session, OptionalLong sum) implements WriteReply {}

    /**
     * The write may show now, later or never.
     *
     * @param receipt if its coordinator has synced it. A retry with that context replaces it
     */
    record Unknown(String why, Optional<Receipt> receipt) implements WriteReply {}

    /** The request was not done, and never will be. */
    record Refused(Reason reason, String why) implements WriteReply {}

    enum Reason {
        /** A bad R, W, limit, context or session. */
        INVALID,
        TOO_FEW_REPLICAS,
        /** Too few replicas took the repair of what the read would show. */
        NOT_CONFIRMED,
        SIBLINGS_FULL,
        /** The replicas within reach lack something that the session has seen. */
        BEHIND,
        /** The session depends on a write that was lost with a disk. */
        FUTURE_FLOOR,
        OVERLOADED,
        NO_SPACE,
        SHUTTING_DOWN,
        /** The keyspace holds another type, or the cluster's version is too low. */
        UNSUPPORTED,
        KEYSPACE_FULL,
        /** A set is at its limit. */
        TOO_LARGE,
        OVERFLOW
    }

    /**
     * @param values as clients see them: siblings ascending by dot, the last write, the sum of a
     *     counter, or the elements of a set in order
     * @param context supersedes all that the read found of this key
     * @param row the siblings behind the values, also expired ones, and the dots of that context
     * @param readMillis the time at which none of the values had expired
     */
    record Item(Bytes key, List<Sibling> values, Bytes context, Row row, long readMillis) {}

    /**
     * A read repair: a replica was stale, and was sent the merged row.
     *
     * @param lacked the writes that it had not seen
     * @param outdated the superseded values that it still had
     */
    record Repaired(NodeId replica, Bytes key, List<Dot> lacked, List<Dot> outdated) {}

    /**
     * The result of a read.
     *
     * @param next the key at which the next page of a range begins, unless this is the last
     */
    record Found(
            List<Item> items,
            Optional<Bytes> next,
            List<NodeId> responders,
            List<Repaired> repairs,
            RingSession session)
            implements RingReply {}

    /**
     * The result of a repair. The replicas agree if none is behind or silent.
     *
     * @param behind those that lack writes that another had when it began, or have other rows
     */
    record Compared(List<NodeId> replicas, List<NodeId> behind, List<NodeId> silent)
            implements RingReply {}
}
