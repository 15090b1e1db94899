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
     * The details of a write that its coordinator has applied.
     *
     * @param context the causal context with which a later write replaces this one
     * @param superseded how many values the write replaced at its coordinator
     * @param siblings how many values the key had at the coordinator after the write
     * @param replicas the replicas that have fsynced the write, the coordinator first
     * @param hints the other members that have fsynced the write as a hint (hinted handoff)
     */
    record Receipt(
            Dot dot,
            Bytes context,
            int superseded,
            int siblings,
            List<NodeId> replicas,
            List<NodeId> hints) {}

    /**
     * The write succeeded: W copies are on disk. {@code sum} is a counter's new value, as far as
     * the coordinator knows.
     */
    record Done(Receipt receipt, RingSession session, OptionalLong sum) implements WriteReply {}

    /**
     * The outcome is indeterminate: the write may be visible now, later or never.
     *
     * @param receipt present if a replica has fsynced the write. A retry that passes the receipt's
     *     causal context replaces that write
     */
    record Unknown(String why, Optional<Receipt> receipt) implements WriteReply {}

    /** A definite failure: the request had no effect, and never will. */
    record Refused(Reason reason, String why) implements WriteReply {}

    enum Reason {
        /** A bad R, W, limit, context or session. */
        INVALID,
        TOO_FEW_REPLICAS,
        /** Too few replicas acknowledged the read repair to confirm the result. */
        NOT_CONFIRMED,
        SIBLINGS_FULL,
        /** The reachable replicas lack a write that the session has seen. */
        BEHIND,
        /** The session depends on a write that a disk failure has destroyed. */
        FUTURE_FLOOR,
        OVERLOADED,
        NO_SPACE,
        SHUTTING_DOWN,
        /**
         * The operation does not fit the keyspace's value type, such as counter or set, or it needs
         * a higher cluster version.
         */
        UNSUPPORTED,
        KEYSPACE_FULL,
        /** A set is at its limit. */
        TOO_LARGE,
        OVERFLOW
    }

    /**
     * One key in the result of a read.
     *
     * @param values as clients see them: the concurrent values in order of write id, the last
     *     write, the sum of a counter, or the elements of a set in order
     * @param context the signed causal context with which a write replaces these values
     * @param row the underlying values, including expired ones, with the unsigned context
     * @param readMillis the time at which expiry was checked
     */
    record Item(Bytes key, List<Sibling> values, Bytes context, Row row, long readMillis) {}

    /**
     * A read repair: a stale replica was sent the merged row. It had not seen the writes in {@code
     * lacked}, and still had the superseded values in {@code outdated}.
     */
    record Repaired(NodeId replica, Bytes key, List<Dot> lacked, List<Dot> outdated) {}

    /** The result of a read. {@code next} is the first key of a range's next page, if any. */
    record Found(
            List<Item> items,
            Optional<Bytes> next,
            List<NodeId> responders,
            List<Repaired> repairs,
            RingSession session)
            implements RingReply {}

    /**
     * The result of a repair. The replicas agree if {@code behind} and {@code silent} are empty.
     *
     * @param behind the replicas whose rows differ, or that lack a write that another replica had
     *     when the repair began
     * @param silent the replicas that did not respond
     */
    record Compared(List<NodeId> replicas, List<NodeId> behind, List<NodeId> silent)
            implements RingReply {}
}
