package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;

/**
 * Encodes the messages between a quorum keyspace's replicas: the sender's ring version, one byte
 * for the message kind, and the fields in order. Rows have the same bytes as in the store. A new
 * kind or field needs a new cluster version.
 */
public final class RingEnvelopeCodec {

    /** The kinds of messages. New ones go at the end. */
    enum Kind {
        COORDINATE,
        COORDINATED,
        MERGE,
        MERGED,
        FETCH,
        FETCHED,
        DECLINED,
        COMPARE,
        COMPARED,
        PULL,
        MISSING,
        WALK,
        WALKED,
        KEEP_HINT,
        HINT_KEPT,
        HINTS_WAIT,
        TAKE_HINTS,
        HINTS,
        NEW_RING,
        /** A forwarded write with its request options. Sent only in cluster version 4 and later. */
        COORDINATE_WITH_TERMS,
        /** Sent only in cluster version 7 and later. */
        COORDINATE_MUTATION,
        /** Sent only in cluster version 9 and later. */
        BATCH
    }

    enum MutationKind {
        PUT,
        DELETE,
        INCREMENT,
        ADD,
        REMOVE
    }

    enum ReplyKind {
        DONE,
        UNKNOWN,
        REFUSED,
        /** The reply to an increment, with the counter's new value. Needs cluster version 7. */
        DONE_WITH_SUM
    }

    private RingEnvelopeCodec() {}

    public static Bytes encode(RingEnvelope envelope) {
        RowWriter to = new RowWriter(envelope.bytes()).varint(envelope.version());
        new RingMessageWriter(to).message(envelope.message());
        return to.done();
    }

    /** Decodes a message; empty if the bytes are malformed. The result shares the input's array. */
    public static Optional<RingEnvelope> decode(Bytes bytes) {
        return RowReader.untrusted(
                bytes,
                from -> new RingEnvelope(from.varint(), new RingMessageReader(from).message()));
    }
}
