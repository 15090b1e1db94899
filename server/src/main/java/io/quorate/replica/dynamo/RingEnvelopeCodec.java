package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;

/**
 * Encodes the message envelopes of rings: the version, one byte for the kind, and the fields in
 * order. Rows have the same bytes as in the store. A new kind or field needs a new cluster version.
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
        /** From cluster version 4 on. */
        COORDINATE_WITH_TERMS,
        /** From cluster version 7 on. */
        COORDINATE_MUTATION
    }

    /** The kinds of mutations. */
    enum MutationKind {
        PUT,
        DELETE,
        INCREMENT,
        ADD,
        REMOVE
    }

    /** The kinds of replies to writes. */
    enum ReplyKind {
        DONE,
        UNKNOWN,
        REFUSED,
        /** From cluster version 7 on. */
        DONE_WITH_SUM
    }

    private RingEnvelopeCodec() {}

    public static Bytes encode(RingEnvelope envelope) {
        RowWriter to = new RowWriter(envelope.bytes()).varint(envelope.version());
        new RingMessageWriter(to).message(envelope.message());
        return to.done();
    }

    /** Empty if the bytes are malformed. The result shares their array. */
    public static Optional<RingEnvelope> decode(Bytes bytes) {
        return RowReader.untrusted(
                bytes,
                from -> new RingEnvelope(from.varint(), new RingMessageReader(from).message()));
    }
}
