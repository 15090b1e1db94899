package io.quorate.auth.limit;

import com.google.protobuf.MessageLite;

import io.quorate.call.memory.CallMeter;
import io.quorate.v1.PipelineRequest;

/**
 * What a request counts toward the limits of its user. {@code bytes} is its size on the wire, and
 * {@code memoryBytes} the memory that it takes while it waits for its response.
 */
public record RequestCost(Kind kind, int operations, int bytes, long memoryBytes) {

    public enum Kind {
        ORDINARY,
        /** A keep-alive. It has a separate rate limit, so throttled users keep leases and locks. */
        RENEWAL,
        WATCH
    }

    /**
     * The largest request that counts as a lease renewal. A real renewal is never larger, unless it
     * is padded with unknown fields. A larger request counts as an ordinary one.
     */
    private static final int RENEWAL_BYTES_MAX = 64;

    static RequestCost of(Kind ofMethod, Object request, CallMeter meter) {
        int bytes = bytesOf(request);
        Kind kind =
                ofMethod == Kind.RENEWAL && bytes > RENEWAL_BYTES_MAX ? Kind.ORDINARY : ofMethod;
        int operations = request instanceof PipelineRequest batch ? batch.getOperationsCount() : 1;
        return new RequestCost(kind, Math.max(1, operations), bytes, meter.memoryBytes(request));
    }

    /** The size of a message on the wire. */
    public static int bytesOf(Object message) {
        return message instanceof MessageLite encoded ? encoded.getSerializedSize() : 0;
    }
}
