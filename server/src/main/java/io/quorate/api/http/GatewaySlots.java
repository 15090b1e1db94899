package io.quorate.api.http;

import io.netty.channel.Channel;

/**
 * Limits the connections of the HTTP routes, and their streams over HTTP/2, by the heap. A watch
 * keeps its connection for days. Runs on the event loop.
 */
final class GatewaySlots {

    /** The heap of the largest kind of connection: HTTP/2 with a tunnel for gRPC. */
    private static final int SLOT_BYTES = 24 << 10;

    /** The slots may use the heap size divided by this. */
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
