package io.quorate.api.http;

import io.netty.channel.Channel;

/**
 * Limits the number of HTTP API connections and their HTTP/2 streams, in proportion to the heap
 * size. Each takes one slot, which a watch may hold for days. Runs on the event loop.
 */
final class GatewaySlots {

    /**
     * The heap bytes counted for each slot. It is what the costliest kind of connection needs: an
     * HTTP/2 connection that also carries gRPC calls.
     */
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
