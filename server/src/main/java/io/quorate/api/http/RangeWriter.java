package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.Mvcc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Writes the response of etcd's Range call as JSON, in parts if the response is large. Only one
 * thread at a time may use an instance.
 *
 * <p>To save memory, the server can leave the last key-value pairs of a large response serialized,
 * and attach them to the message as unknown protobuf fields. This class decodes those pairs too.
 */
final class RangeWriter {

    /** The minimum size of each part of a large response, except for the last part. */
    private static final int PART_BYTES = 256 << 10;

    private int written;
    private boolean hasMoreParts;

    void write(Etcd.RangeResponse range, ResponseWriter out) {
        if (!hasMoreParts) out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
        if (range.getSerializedSize() <= HttpApi.Responder.WHOLE_BYTES_MAX) {
            out.json(decoded(range));
            return;
        }
        if (!hasMoreParts) out.text("{\"kvs\":[").stream();
        List<ByteString> encoded =
                range.getUnknownFields()
                        .getField(Etcd.RangeResponse.KVS_FIELD_NUMBER)
                        .getLengthDelimitedList();
        int keys = range.getKvsCount() + encoded.size();
        for (int bytes = 0; bytes < PART_BYTES && written < keys; written++) {
            Mvcc.KeyValue kv =
                    written < range.getKvsCount()
                            ? range.getKvs(written)
                            : parse(
                                    Mvcc.KeyValue.parser(),
                                    encoded.get(written - range.getKvsCount()));
            out.text(written == 0 ? "" : ",").json(kv);
            bytes += kv.getSerializedSize();
        }
        hasMoreParts = written < keys;
        if (hasMoreParts) return;
        out.text("],\"header\":").json(range.getHeader());
        if (range.getMore()) out.text(",\"more\":true");
        out.text(",\"count\":\"" + range.getCount() + "\"}");
    }

    /**
     * Serializes a response and parses it again. This decodes the key-value pairs that the server,
     * to save memory, left serialized as unknown protobuf fields. It also works for ranges inside a
     * transaction.
     */
    static Message decoded(Message response) {
        return parse(response.getParserForType(), response.toByteString());
    }

    private static <M> M parse(Parser<M> parser, ByteString wire) {
        try {
            return parser.parseFrom(wire);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    boolean hasMoreParts() {
        return hasMoreParts;
    }
}
