package io.quorate.client.internal.route;

import com.google.protobuf.ByteString;

import io.quorate.wire.Partitioner;

import java.util.BitSet;

/** Which partitions a call needs, if its keyspace has several. Empty if nothing selects one. */
public interface CallKeys {

    /** For a call that any partition's group takes for the whole keyspace. */
    CallKeys ANY = partitioner -> partitioner.ofRange(ByteString.EMPTY, ByteString.EMPTY);

    BitSet in(Partitioner partitioner);
}
