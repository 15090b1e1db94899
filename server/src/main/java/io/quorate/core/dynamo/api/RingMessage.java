package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.Row;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The peer messages of a ring. A response has the id of its request. */
public sealed interface RingMessage {

    /** Dropped if its sender knows an older ring, so that former replicas find no quorum. */
    sealed interface Fenced extends RingMessage {}

    /** Dropped unless both have synced the same ring, and so all writes of earlier ones. */
    sealed interface SameVersion extends RingMessage {}

    /**
     * Give a write its dot. Never sent twice, and to a second replica only after a refusal.
     *
     * @param observed its context, and the siblings of that context that are to stay
     * @param w 0 for that of the keyspace, which may change while the write waits
     * @param hasContext whether its client gave a context. That of a new keyspace has no dots
     */
    record Coordinate(
            long id,
            Bytes key,
            Mutation mutation,
            Row observed,
            int w,
            RingRequest.QuorumMode quorumMode,
            long timeoutNanos,
            RingSession session,
            long sessionWaitNanos,
            boolean hasContext)
            implements RingMessage {

        /** As members before cluster version 4 send it. */
        public Coordinate(
                long id,
                Bytes key,
                Optional<Bytes> value,
                DotSet context,
                int w,
                RingRequest.QuorumMode quorumMode,
                long timeoutNanos,
                RingSession session) {
            this(
                    id,
                    key,
                    Mutation.of(value),
                    new Row(List.of(), context),
                    w,
                    quorumMode,
                    timeoutNanos,
                    session,
                    RingRequest.SESSION_WAIT_NANOS,
                    !context.isEmpty());
        }

        /** Whether members before cluster version 7 can read it. */
        public boolean isPlain() {
            return mutation.isPlain() && observed.siblings().isEmpty() && w > 0;
        }

        /** A plain one without what members before cluster version 4 cannot read. */
        public Coordinate withoutOptions() {
            return new Coordinate(
                    id,
                    key,
                    mutation.operand(),
                    observed.context(),
                    w,
                    quorumMode,
                    timeoutNanos,
                    session);
        }

        public int bytes() {
            return key.size()
                    + mutation.operand().orElse(Bytes.EMPTY).size()
                    + Long.BYTES
                    + observed.bytes()
                    + session.bytes();
        }
    }

    record Coordinated(long id, RingReply.WriteReply reply) implements RingMessage {}

    /** Merge a whole filled row, of a write or of a repair. */
    record Merge(long id, Bytes key, Row row) implements Fenced {}

    /** A serving replica has synced the row. */
    record Merged(long id) implements RingMessage {}

    /** Send rows for a read whose session demands these dots. */
    record Fetch(long id, ScanRange span, DotSet requiredDots) implements Fenced {}

    /** The rows, and the writes that are known to be lost. */
    record Fetched(long id, RowPage page, DotSet lost) implements RingMessage {}

    /** The sender does not serve reads. */
    record Declined(long id) implements RingMessage {}

    record Compare(ClockReport report) implements SameVersion {}

    record Compared(ClockReport report) implements SameVersion {}

    /** Send the rows of the first of these dots. */
    record Pull(DotSet wanted) implements Fenced {}

    /** Some wanted dots with their keys, the rows of those keys, and the wanted closed dots. */
    record Missing(SortedMap<Dot, Bytes> changes, RowPage page, DotSet closed) implements Fenced {}

    /** Send the rows from this key on, for a full sync. It begins with no bytes. */
    record FullSyncRequest(long id, Bytes from) implements SameVersion {}

    record FullSyncResponse(long id, RowPage page, DotSet closed) implements Fenced {}

    record KeepHint(long id, Hint.Id hint, Bytes key, Row row) implements Fenced {}

    record HintKept(long id) implements RingMessage {}

    /** The sender has hints for the receiver. */
    record HintsWait() implements RingMessage {}

    /** Drop these hints, which are synced here, and send the next. */
    record TakeHints(List<Hint.Id> taken) implements RingMessage {}

    /** A page of hints; an empty one if none are left. */
    record Hints(List<Hint> hints) implements RingMessage {}

    /** The sender's ring, which differs from the receiver's. */
    record NewRing(Ring ring) implements RingMessage {}
}
