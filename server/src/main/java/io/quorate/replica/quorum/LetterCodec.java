package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;

/**
 * Encodes the message envelopes of rings: the version, one byte for the kind, and the fields in order. Rows
 * have the same bytes as in the store. A new kind or field needs a new cluster version.
 */
public final class LetterCodec {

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
        COORDINATE_WITH_TERMS
    }

    /** The kinds of replies to writes. */
    enum Ending {
        DONE,
        UNKNOWN,
        REFUSED
    }

    private LetterCodec() {}

    public static Bytes encode(Letter letter) {
        RowWriter to = new RowWriter(letter.bytes()).varint(letter.edition());
        new MessageWriter(to).message(letter.message());
        return to.done();
    }

    /** Empty if the bytes are malformed. The result shares their array. */
    public static Optional<Letter> decode(Bytes bytes) {
        return RowReader.untrusted(
                bytes, from -> new Letter(from.varint(), new MessageReader(from).message()));
    }
}
