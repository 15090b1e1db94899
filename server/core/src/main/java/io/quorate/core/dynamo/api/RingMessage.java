package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.Row;

import java.util.List;
import java.util.SortedMap;

/** The messages between members for a quorum keyspace. A response carries its request's id. */
public sealed interface RingMessage {

    /**
     * A message that is dropped if its sender has an older version of the replica set. So a
     * coordinator cannot reach a quorum with replicas that were replaced.
     */
    sealed interface Fenced extends RingMessage {}

    /**
     * A message that is dropped unless sender and receiver have fsynced the same version of the
     * replica set. Once a replica has fsynced a version, all writes that it made under earlier
     * versions are on its disk too.
     */
    sealed interface SameVersion extends RingMessage {}

    /**
     * Asks a replica to coordinate a write. This message is never resent. It goes to a second
     * replica only if the first has refused it.
     *
     * @param observed what the writer has read: the causal context, and the values that this write
     *     keeps, such as a set's other elements
     * @param w the write quorum; 0 for the keyspace's default, which may change while the write
     *     waits
     * @param hasContext whether the client gave a causal context, even an empty one
     * @param needsContext whether the reply must have a causal context. The encoding lacks this
     *     field, so it is true unless a member sends the write to itself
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
            boolean hasContext,
            boolean needsContext)
            implements RingMessage {

        /** Whether members before cluster version 7 can decode this message. */
        public boolean isPlain() {
            return mutation.isPlain() && observed.siblings().isEmpty() && w > 0;
        }

        /** This write without the fields that members before cluster version 4 cannot decode. */
        public Coordinate withoutOptions() {
            return new Coordinate(
                    id,
                    key,
                    Mutation.of(mutation.operand()),
                    new Row(List.of(), observed.context()),
                    w,
                    quorumMode,
                    timeoutNanos,
                    session,
                    RingRequest.SESSION_WAIT_NANOS,
                    !observed.context().isEmpty(),
                    true);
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

    /** Asks a replica to merge a row with its full context, for a write or a read repair. */
    record Merge(long id, Bytes key, Row row) implements Fenced {}

    /** Acknowledges a merge: a serving replica has fsynced the row. */
    record Merged(long id) implements RingMessage {}

    /**
     * Several {@link Merge} and {@link Merged} messages, which travel as one. The receiver handles
     * each as if it had come alone. Sent only in cluster version 9 and later.
     */
    record Batch(List<RingMessage> messages) implements RingMessage {

        public static final int MESSAGES_MAX = 1_024;

        public static boolean accepts(RingMessage message) {
            return message instanceof Merge || message instanceof Merged;
        }
    }

    /** Requests rows for a read whose session must see the writes in {@code requiredDots}. */
    record Fetch(long id, ScanRange span, DotSet requiredDots) implements Fenced {}

    /**
     * The response to a fetch. {@code lost} lists the required writes that no replica has any more,
     * because a disk was lost.
     */
    record Fetched(long id, RowPage page, DotSet lost) implements RingMessage {}

    /** The refusal of a {@code Fetch}: the replica that was asked does not serve reads. */
    record Declined(long id) implements RingMessage {}

    record Compare(ClockReport report) implements SameVersion {}

    record Compared(ClockReport report) implements SameVersion {}

    /** Requests the rows of these writes, as many as fit a page. */
    record Pull(DotSet wanted) implements Fenced {}

    /**
     * The response to a {@link Pull}: a page of the requested writes with their keys and rows.
     * {@code closed} lists the requested write ids that are known to be unused on every replica.
     */
    record Missing(SortedMap<Dot, Bytes> changes, RowPage page, DotSet closed) implements Fenced {}

    /** Requests a page of a full sync, from this key on. The first request has an empty key. */
    record FullSyncRequest(long id, Bytes from) implements SameVersion {}

    record FullSyncResponse(long id, RowPage page, DotSet closed) implements Fenced {}

    record KeepHint(long id, Hint.Id hint, Bytes key, Row row) implements Fenced {}

    record HintKept(long id) implements RingMessage {}

    /** Tells the receiver that the sender holds hints for it: writes that it missed. */
    record HintsWait() implements RingMessage {}

    /** Asks for more hints, and acknowledges those that are fsynced and may be dropped. */
    record TakeHints(List<Hint.Id> taken) implements RingMessage {}

    /** A page of writes kept for hinted handoff; an empty one if none are left. */
    record Hints(List<Hint> hints) implements RingMessage {}

    /** The sender's ring, which differs from the receiver's. */
    record NewRing(Ring ring) implements RingMessage {}
}
