package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;

import java.util.EnumSet;
import java.util.OptionalInt;

/** A client's request to a quorum keyspace. The caller has checked the key and value sizes. */
public sealed interface RingRequest {
    /** The longest time that a request waits for the writes that its session requires. */
    long SESSION_WAIT_NANOS = 500_000_000;

    Options options();

    /** Whether this is a read with R = 1. */
    default boolean readsOneReplica() {
        return (this instanceof Get || this instanceof Range)
                && options().quorum().equals(OptionalInt.of(1));
    }

    /**
     * @param quorum R of a read or W of a write; if empty, that of the keyspace
     * @param timeoutNanos 0 for the default of 1 s; more than 5 s count as 5 s
     * @param sessionWaitNanos how long replicas that are behind the session may take to catch up;
     *     more than 500 ms count as 500 ms
     * @param needsContext if false, the reply's causal context may be empty
     */
    record Options(
            OptionalInt quorum,
            long timeoutNanos,
            RingSession session,
            long sessionWaitNanos,
            boolean needsContext) {

        /** The options for a further step of the same request. */
        public Options with(OptionalInt stepQuorum, RingSession stepSession) {
            return new Options(
                    stepQuorum, timeoutNanos, stepSession, sessionWaitNanos, needsContext);
        }
    }

    /** Whether a read waits for its read repair. */
    enum RepairMode {
        /**
         * If R is a majority, the read waits for its read repair, until enough replicas store the
         * result that every later read of R replicas will see it.
         */
        CONFIRMED,
        /** Responds as soon as R replicas have answered, and repairs in the background. */
        BACKGROUND,
        /**
         * Like BACKGROUND, but for a backup's reads. The returned session token covers only the
         * writes that the R answering replicas have. So later reads with that token never wait for
         * a write that exists only on a dead replica.
         */
        BACKGROUND_FOR_BACKUP
    }

    /** Which acknowledgements count toward the write quorum W. */
    enum QuorumMode {
        REPLICAS,
        /** Hints count toward W too: a sloppy quorum (Dynamo, section 4.6). */
        SLOPPY
    }

    /**
     * A write of one key.
     *
     * @param context the causal context from an earlier reply for this key, or empty. Without one,
     *     a put adds a concurrent value, and a delete first reads the key. Increments and removals
     *     from sets take no context, and always read first
     * @param r how many replicas to ask if the write reads first; if empty, the lesser of R and W
     */
    record Write(
            Bytes key,
            Mutation mutation,
            Bytes context,
            QuorumMode quorumMode,
            Options options,
            OptionalInt r)
            implements RingRequest {

        /** The read that precedes this write, to find the values that the write replaces. */
        public Get read(RingSettings settings) {
            RingSession own = options.session();
            var session =
                    new RingSession(
                            own.requiredForRead().with(own.requiredForWrite()),
                            DotSet.NONE,
                            EnumSet.of(RingSession.Guarantee.MONOTONIC_READS));
            int w = quorumMode == QuorumMode.SLOPPY ? 1 : options.quorum().orElse(settings.w());
            boolean isDefault =
                    r.isEmpty()
                            && options.quorum().isEmpty()
                            && quorumMode == QuorumMode.REPLICAS
                            && (w >= settings.r() || settings.conflict().isDataType());
            int replicas = r.orElse(Math.clamp(w, 1, settings.r()));
            OptionalInt quorum = isDefault ? OptionalInt.empty() : OptionalInt.of(replicas);
            return new Get(key, RepairMode.BACKGROUND, options.with(quorum, session));
        }
    }

    /** Reads one key. The reply has exactly one item, which has no values if the key is absent. */
    record Get(Bytes key, RepairMode repair, Options options) implements RingRequest {}

    /**
     * Reads one page of keys, ascending. A page that is short, or even empty, need not be the last.
     *
     * @param to exclusive; empty for no end
     * @param limit the most keys; 0 for as many as a page holds
     */
    record Range(Bytes from, Bytes to, int limit, RepairMode repair, Options options)
            implements RingRequest {}

    /** Runs anti-entropy now. The reply comes when the replicas agree, or at the timeout. */
    record Repair(Options options) implements RingRequest {}
}
