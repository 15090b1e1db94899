package io.quorate.api.http;

import io.netty.channel.Channel;

/**
 * Limits the HTTP API's connections and HTTP/2 streams according to the heap size. Each holds both
 * ends of an in-process gRPC call, and a watch keeps them for days. Used on the event loop.
 */
final class GatewaySlots {

    /** The heap that one connection with an open watch uses. */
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
