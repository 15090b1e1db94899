package io.quorate.adapter.grpc.dynamo;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.quorate.adapter.grpc.access.ReadLevel;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.call.KeyspaceFailures;
import io.quorate.adapter.grpc.call.Objections;
import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.call.Token;
import io.quorate.core.Bytes;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Objection;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Session;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.PutRequest;
import io.quorate.v1.QuorumOptions;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/** Validates requests to a ring. Each method throws the status of one that the ring cannot take. */
final class RingRequests {

    private final ServedRing ring;
    private final Headers headers;

    RingRequests(ServedRing ring, Headers headers) {
        this.ring = ring;
        this.headers = headers;
    }

    static Bytes key(ByteString asked) {
        Bytes key = Requests.bytes(asked);
        Requests.check(Limits.whyInvalidKey(key));
        return key;
    }

    Asked put(PutRequest request) {
        Asked asked = write(request.getContext());
        if (request.getReturnPrevious()) throw KeyspaceFailures.needsOneOrder("previous value");
        if (request.getLease() != 0 || request.getTtlMs() != 0) {
            throw KeyspaceFailures.needsOneOrder("lease or time to live");
        }
        long own = ring.keyspace().limits().valueBytesMax();
        long bytesMax = own == 0 ? Limits.VALUE_BYTES_MAX : own;
        if (request.getValue().size() > bytesMax) {
            throw Objections.status(new Objection.ValueTooLarge(bytesMax));
        }
        return asked;
    }

    Asked delete(DeleteRequest request) {
        Asked asked = write(request.getContext());
        if (request.getReturnPrevious()) throw KeyspaceFailures.needsOneOrder("previous value");
        if (request.hasRange()) throw KeyspaceFailures.needsOneOrder("delete of a range");
        return asked;
    }

    private Asked write(RequestContext context) {
        ring.checkName(context.getKeyspace());
        if (context.hasFence()) throw KeyspaceFailures.needsOneOrder("fence");
        if ((context.getClientId() | context.getSequence() | context.getLowestUnanswered()) != 0) {
            throw KeyspaceFailures.needsOneOrder("exactly-once write");
        }
        Optional<Token> token = headers.session(context);
        token.ifPresent(its -> its.refuseOrderAfterGroups(context.getGuaranteesList()));
        QuorumOptions options = context.getQuorum();
        return asked(
                context,
                token,
                options.hasW() ? OptionalInt.of(options.getW()) : OptionalInt.empty());
    }

    Asked range(RangeRequest request) {
        Asked asked = read(request.getContext());
        Requests.checkRange(request);
        if ((request.getMinModRevision()
                        | request.getMaxModRevision()
                        | request.getMinCreateRevision()
                        | request.getMaxCreateRevision())
                != 0) {
            throw KeyspaceFailures.needsOneOrder("revisions");
        }
        if (request.getSortValue() != 0 || request.getOrderValue() != 0) {
            throw Failures.unsupported(
                    "a quorum keyspace lists its keys only in ascending order: sort"
                            + " them in the client; not done");
        }
        return asked;
    }

    Asked read(RequestContext context) {
        ring.checkName(context.getKeyspace());
        QuorumOptions options = context.getQuorum();
        OptionalInt r = options.hasR() ? OptionalInt.of(options.getR()) : OptionalInt.empty();
        return switch (ReadLevel.of(context, headers)) {
            case ReadLevel.Session session -> asked(context, Optional.of(session.token()), r);
            case ReadLevel.Now _ when context.getLevelValue() == 0 ->
                    asked(context, Optional.empty(), r);
            case ReadLevel.Now _ when context.getLevel() == ConsistencyLevel.EVENTUAL ->
                    asked(context, Optional.empty(), OptionalInt.of(r.orElse(1)));
            case ReadLevel.Now _ -> throw KeyspaceFailures.needsOneOrder("linearizable read");
            case ReadLevel.Bounded _ -> throw KeyspaceFailures.needsOneOrder("bounded staleness");
            case ReadLevel.AtRevision _ -> throw KeyspaceFailures.needsOneOrder("revisions");
        };
    }

    private Asked asked(RequestContext context, Optional<Token> token, OptionalInt quorum) {
        Session session =
                token.map(its -> RingFloors.session(its.inRing(), context.getGuaranteesList()))
                        .orElse(Session.NONE);
        // By now the keyspace's name may belong to a ring that this node has not heard of.
        if (token.isPresent() && token.get().goesBeyond(headers.lastGroup())) {
            throw Failures.status(
                    Status.Code.UNAVAILABLE,
                    "the session has used a keyspace that this member does not know yet; not done",
                    Failures.notDone(ErrorReason.BEHIND).setRetryAfterMs(Failures.RETRY_AFTER_MS));
        }
        long waitNanos =
                context.getWaitMs() > 0 ? Requests.nanos(context.getWaitMs()) : Long.MAX_VALUE;
        return new Asked(
                context,
                token,
                new Call.Terms(quorum, timeoutNanos(context.getQuorum()), session, waitNanos));
    }

    /** Leaves a part of the call's time for the response, which says more than a timeout does. */
    private static long timeoutNanos(QuorumOptions options) {
        Deadline deadline = Context.current().getDeadline();
        if (options.getTimeoutMs() != 0 || deadline == null)
            return Requests.nanos(options.getTimeoutMs());
        return Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS) / 4 * 3);
    }
}
