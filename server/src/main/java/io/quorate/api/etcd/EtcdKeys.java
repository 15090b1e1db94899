package io.quorate.api.etcd;

import com.google.protobuf.ByteString;

import io.quorate.call.EtcdError;
import io.quorate.call.Requests;
import io.quorate.etcd.Mvcc;
import io.quorate.v1.KeyRange;
import io.quorate.v1.KeyValue;

import java.util.List;

/**
 * The keys that an etcd request names. An empty {@code end} means the one key {@code start}. An
 * {@code end} that is a single zero byte means all keys from {@code start} on.
 */
record EtcdKeys(ByteString start, ByteString end) {

    static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** Throws etcd's error if the start key is empty. */
    EtcdKeys {
        if (start.isEmpty()) throw EtcdError.NO_KEY.exception();
    }

    static EtcdKeys one(ByteString key) {
        return new EtcdKeys(key, ByteString.EMPTY);
    }

    boolean isOne() {
        return end.isEmpty();
    }

    /**
     * Whether the range ends at or before its start, as [b, a) does. Such a range needs special
     * handling: etcd treats it as matching no keys, but Quorate's API rejects it.
     */
    boolean isEmpty() {
        return !isOne() && !endsAfter(start);
    }

    KeyRange range() {
        return KeyRange.newBuilder()
                .setStart(start)
                .setEnd(end.equals(ZERO) ? ByteString.EMPTY : end)
                .build();
    }

    boolean overlaps(EtcdKeys other) {
        return !isEmpty() && !other.isEmpty() && endsAfter(other.start) && other.endsAfter(start);
    }

    private boolean endsAfter(ByteString key) {
        return isOne() ? compare(key, start) <= 0 : end.equals(ZERO) || compare(key, end) < 0;
    }

    private static int compare(ByteString one, ByteString other) {
        return Requests.bytes(one).compareTo(Requests.bytes(other));
    }

    static Mvcc.KeyValue toEtcd(KeyValue own) {
        return Mvcc.KeyValue.newBuilder()
                .setKey(own.getKey())
                .setValue(own.getValue())
                .setCreateRevision(own.getCreateRevision())
                .setModRevision(own.getModRevision())
                .setVersion(own.getVersion())
                .setLease(own.getLease())
                .build();
    }

    static List<Mvcc.KeyValue> toEtcd(List<KeyValue> own) {
        return own.stream().map(EtcdKeys::toEtcd).toList();
    }
}
