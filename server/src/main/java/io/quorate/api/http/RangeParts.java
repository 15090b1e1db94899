package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.Mvcc;

import java.io.IOException;
import java.io.InputStream;

/**
 * Writes a large response of etcd's Range as JSON while its bytes arrive. Any run of whole fields
 * is a response too, so only the field that a part cuts has to wait. One thread at a time uses it.
 */
final class RangeParts {

    /** The fields beside the keys, which are written last. */
    private final Etcd.RangeResponse.Builder others = Etcd.RangeResponse.newBuilder();

    private ByteString cutField = ByteString.EMPTY;
    private String separator = "";

    void add(InputStream part, ResponseWriter out) throws IOException {
        if (!out.isStreaming()) {
            out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
            out.text("{\"kvs\":[").stream();
        }
        ByteString bytes = cutField.concat(ByteString.readFrom(part));
        int whole = wholeFields(bytes);
        cutField = bytes.substring(whole);
        others.mergeFrom(bytes.substring(0, whole));
        for (Mvcc.KeyValue kv : others.getKvsList()) {
            out.text(separator).json(kv);
            separator = ",";
        }
        others.clearKvs();
    }

    void finish(InputStream part, ResponseWriter out) throws IOException {
        add(part, out);
        out.text("],\"header\":").json(others.getHeader());
        if (others.getMore()) out.text(",\"more\":true");
        out.text(",\"count\":\"" + others.getCount() + "\"}");
    }

    /** The length of the fields that are not cut. */
    private static int wholeFields(ByteString bytes) throws IOException {
        CodedInputStream fields = bytes.newCodedInput();
        int whole = 0;
        try {
            while (!fields.isAtEnd() && fields.skipField(fields.readTag()))
                whole = fields.getTotalBytesRead();
            return whole;
        } catch (InvalidProtocolBufferException cut) {
            return whole;
        }
    }
}
