package io.quorate.auth.limit;

import com.google.protobuf.MessageLite;

import io.quorate.call.memory.CallMeter;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.PipelineRequest;

/**
 * A request's cost, which counts toward its user's limits. {@code bytes} is the request's size on
 * the wire. {@code memoryBytes} is the memory that the request holds until it is answered.
 */
public record RequestCost(Kind kind, int operations, int bytes, long memoryBytes) {

    public enum Kind {
        ORDINARY,
        /**
         * A lease renewal (keep-alive). Renewals have their own rate limit, so that a user whose
         * other requests are throttled does not lose leases and locks.
         */
        RENEWAL,
        /**
         * A poll by a client that is already queued for a lock or an election: the client repeats
         * its Lock or Campaign request. Polls have their own rate limit, so waiting does not use up
         * the user's limits for ordinary requests or lease renewals.
         */
        LOCK_POLL,
        WATCH
    }

    /**
     * A lease renewal above this size counts toward the ordinary rate limit instead of the separate
     * limit for renewals. Only a renewal that is padded with unknown fields can be that large.
     */
    private static final int RENEWAL_BYTES_MAX = 64;

    static RequestCost of(Kind ofMethod, Object request, CallMeter meter) {
        int bytes = bytesOf(request);
        Kind kind =
                switch (request) {
                    case LockRequest lock when lock.getCreateRevision() != 0 -> Kind.LOCK_POLL;
                    case CampaignRequest campaign when campaign.getCreateRevision() != 0 ->
                            Kind.LOCK_POLL;
                    default ->
                            ofMethod == Kind.RENEWAL && bytes > RENEWAL_BYTES_MAX
                                    ? Kind.ORDINARY
                                    : ofMethod;
                };
        int operations = request instanceof PipelineRequest batch ? batch.getOperationsCount() : 1;
        return new RequestCost(kind, Math.max(1, operations), bytes, meter.memoryBytes(request));
    }

    /** The size of a message on the wire. */
    public static int bytesOf(Object message) {
        return message instanceof MessageLite encoded ? encoded.getSerializedSize() : 0;
    }
}
