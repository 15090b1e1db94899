package io.quorate.api.http;

import io.netty.channel.Channel;

/**
 * Limits the number of HTTP API connections and HTTP/2 streams, in proportion to the heap size.
 * Each connection or stream takes one slot while it is open, which for a watch can be days. Runs on
 * the event loop.
 */
final class GatewaySlots {

    /**
     * The heap bytes assumed for each HTTP connection or HTTP/2 stream. It is what the costliest
     * kind of connection needs: an HTTP/2 connection that also carries gRPC calls.
     */
    private static final int SLOT_BYTES = 24 << 10;

    /** The HTTP API's connections and HTTP/2 streams may together use one third of the heap. */
    private static final int HEAP_DIVISOR = 3;

    private long free;

    GatewaySlots(long heapBytes) {
        free = heapBytes / HEAP_DIVISOR / SLOT_BYTES;
    }

    /** Counts a connection toward the limit until it closes; false if the limit is reached. */
    boolean take(Channel channel) {
        if (free == 0) return false;
        free--;
        channel.closeFuture().addListener(_ -> free++);
        return true;
    }
}
