package io.quorate.auth.limit;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.call.memory.CallMeter;
import io.quorate.v1.KeepClientRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.WatchRequest;

/**
 * What a request counts toward the limits of its user.
 *
 * @param bytes on the wire
 * @param memoryBytes while it waits for its response
 */
public record RequestCost(Kind kind, int operations, int bytes, long memoryBytes) {

    public enum Kind {
        ORDINARY,
        /**
         * A keep-alive. It has its own rate, so that a user at its limit keeps leases and locks.
         */
        RENEWAL,
        WATCH
    }

    /** The largest request that counts as a renewal. A larger one is padded with unknown fields. */
    private static final int RENEWAL_BYTES_MAX = 64;

    static RequestCost of(MethodDescriptor.MethodType type, Object request, CallMeter meter) {
        int bytes = bytesOf(request);
        Kind kind =
                switch (request) {
                    case KeepLeaseRequest _, KeepClientRequest _ when bytes <= RENEWAL_BYTES_MAX ->
                            Kind.RENEWAL;
                    case WatchRequest _, LeaderRequest _ when !type.serverSendsOneMessage() ->
                            Kind.WATCH;
                    default -> Kind.ORDINARY;
                };
        int operations = request instanceof PipelineRequest batch ? batch.getOperationsCount() : 1;
        return new RequestCost(kind, Math.max(1, operations), bytes, meter.memoryBytes(request));
    }

    /** The size of a message on the wire. */
    public static int bytesOf(Object message) {
        return message instanceof MessageLite encoded ? encoded.getSerializedSize() : 0;
    }
}
