package io.quorate.call;

import com.google.protobuf.ByteString;

import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Partition;
import io.quorate.core.command.Version;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.Payloads;
import io.quorate.v1.KeyValue;
import io.quorate.v1.Replication;
import io.quorate.wire.Partitioner;

import java.util.List;

/** The wire form of keyspaces, and of keys with their versions. */
public final class WireKeys {

    private WireKeys() {}

    /** The wire form of a live key. The value is not copied. */
    public static KeyValue keyValue(ByteString key, Version version) {
        return described(key, version).setValue(Payloads.toWire(version.value())).build();
    }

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

    /** The wire form of a keyspace whose keys are in this group. */
    public static io.quorate.v1.Keyspace.Builder keyspace(Keyspace keyspace, GroupId group) {
        KeyspaceLimits limits = keyspace.limits();
        return io.quorate.v1.Keyspace.newBuilder()
                .setName(keyspace.name())
                .setId(keyspace.id())
                .setGroup(ResponseHeaders.onWire(group))
                .setCreatedRevision(keyspace.createdRevision())
                .setReplication(
                        switch (keyspace.replication()) {
                            case CONSENSUS -> Replication.CONSENSUS;
                            case QUORUM -> Replication.QUORUM;
                        })
                .setLimits(
                        io.quorate.v1.KeyspaceLimits.newBuilder()
                                .setKeysMax(limits.keysMax())
                                .setBytesMax(limits.bytesMax())
                                .setValueBytesMax(limits.valueBytesMax())
                                .setHistoryBytesMax(limits.historyBytesMax()))
                .setKeys(keyspace.usage().keys())
                .setBytes(keyspace.usage().bytes());
    }

    /** The exclusive end of a prefix's range; empty if the range has no end. */
    public static ByteString endOf(ByteString prefix) {
        int length = prefix.size();
        while (length > 0 && prefix.byteAt(length - 1) == (byte) 0xff) length--;
        byte[] end = prefix.substring(0, length).toByteArray();
        if (length > 0) end[length - 1]++;
        return ByteString.copyFrom(end);
    }

    /** The lowest bound above a key. A bound is no longer than the longest key. */
    public static ByteString after(ByteString key) {
        return key.size() < Limits.KEY_BYTES_MAX
                ? key.concat(ByteString.copyFrom(new byte[1]))
                : endOf(key);
    }

    public static Partitioner partitioner(Partition partition) {
        return new Partitioner(partition.count(), partition.depth());
    }

    /** A keyspace with the sizes and limits of all its partitions, and the group of the first. */
    public static io.quorate.v1.Keyspace.Builder sum(List<io.quorate.v1.Keyspace> partitions) {
        var all = partitions.getFirst().toBuilder();
        var limits = all.getLimitsBuilder();
        for (var keyspace : partitions.subList(1, partitions.size())) {
            all.setKeys(all.getKeys() + keyspace.getKeys())
                    .setBytes(all.getBytes() + keyspace.getBytes())
                    .setHistoryBytes(all.getHistoryBytes() + keyspace.getHistoryBytes())
                    .setSizeUnknown(all.getSizeUnknown() || keyspace.getSizeUnknown())
                    .setLost(all.getLost() || keyspace.getLost());
            var own = keyspace.getLimits();
            limits.setKeysMax(sumOfLimits(limits.getKeysMax(), own.getKeysMax()))
                    .setBytesMax(sumOfLimits(limits.getBytesMax(), own.getBytesMax()))
                    .setHistoryBytesMax(
                            sumOfLimits(limits.getHistoryBytesMax(), own.getHistoryBytesMax()));
        }
        return all;
    }

    /** A limit of 0 is none. */
    private static long sumOfLimits(long one, long other) {
        return one == 0 || other == 0 ? 0 : one + other;
    }
}
