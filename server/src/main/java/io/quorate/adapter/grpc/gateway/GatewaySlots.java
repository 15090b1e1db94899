package io.quorate.adapter.grpc.gateway;

import io.netty.channel.Channel;

/**
 * Limits the connections of the HTTP routes, and their streams over HTTP/2, by the heap. Each has
 * both ends of a gRPC call in this process, and a watch keeps them for days. On the loop.
 */
final class GatewaySlots {

    /** The heap of a connection with an open watch. */
    private static final int SLOT_BYTES = 24 << 10;

    /** They may take this part of the heap. */
    private static final int HEAP_DIVISOR = 3;

    private long free;

    GatewaySlots(long heapBytes) {
        free = heapBytes / HEAP_DIVISOR / SLOT_BYTES;
    }

    /** Takes a slot until the channel closes, if one is free. */
    boolean take(Channel channel) {
        if (free == 0) return false;
        free--;
        channel.closeFuture().addListener(_ -> free++);
        return true;
    }
}
