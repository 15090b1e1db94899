package io.quorate.adapter.grpc.call;

import com.google.protobuf.ByteString;

import io.quorate.adapter.grpc.transport.Payloads;
import io.quorate.core.command.Version;
import io.quorate.v1.KeyValue;

/** The wire form of keys with their versions. */
public final class WireKeys {

    private WireKeys() {}

    /** The wire form of a live key. The value is not copied. */
    public static KeyValue keyValue(ByteString key, Version version) {
        return described(key, version).setValue(Payloads.toWire(version.value())).build();
    }

    /** The wire form of a live key without its value. */
    public static KeyValue keyAlone(ByteString key, Version version) {
        return described(key, version).build();
    }

    private static KeyValue.Builder described(ByteString key, Version version) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setCreateRevision(version.createRevision())
                .setModRevision(version.modRevision())
                .setVersion(version.version())
                .setLease(version.lease());
    }
}
