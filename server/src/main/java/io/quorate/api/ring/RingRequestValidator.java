package io.quorate.api.ring;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.Deadline;
import io.quorate.api.group.ReadLevel;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.RejectionErrors;
import io.quorate.call.Requests;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Rejection;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.QuorumOptions;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.SessionGuarantee;
import io.quorate.v1.UpdateRequest;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Validates requests to a quorum keyspace. Each method throws a gRPC error for an invalid request.
 */
record RingRequestValidator(ServedRing ring, ResponseHeaders headers) {

    RingRequestOptions put(PutRequest request) {
        RingRequestOptions validated = write(request.getContext());
        if (request.getReturnPrevious()) throw KeyspaceErrors.needsConsensus("previous value");
        if (request.getLease() != 0) throw KeyspaceErrors.needsConsensus("lease");
        int share = RingSettings.SIBLING_BYTES_MAX / ring.ring().get().settings().copies();
        checkValue(request.getValue(), Math.min(share, Limits.VALUE_BYTES_MAX), request.getTtlMs());
        return validated;
    }

    RingRequestOptions update(UpdateRequest request) {
        RingRequestOptions validated = write(request.getContext());
        if (request.getTtlMs() != 0 && !request.hasAdd())
            throw GrpcErrors.invalid("only an element that is added has a time to live");
        checkValue(request.getAdd(), Limits.ELEMENT_BYTES_MAX, request.getTtlMs());
        if (request.getRemove().size() > Limits.ELEMENT_BYTES_MAX)
            throw RejectionErrors.status(new Rejection.ValueTooLarge(Limits.ELEMENT_BYTES_MAX));
        return validated;
    }

    private void checkValue(ByteString value, int limit, long ttlMillis) {
        if (ttlMillis != 0)
            Requests.check(Limits.whyInvalidTtl(Requests.nanos(ttlMillis), Limits.TTL_NANOS_MAX));
        long own = ring.limits().get().valueBytesMax();
        long bytesMax = Math.min(own == 0 ? Long.MAX_VALUE : own, limit);
        if (value.size() > bytesMax) {
            throw RejectionErrors.status(new Rejection.ValueTooLarge(bytesMax));
        }
    }

    RingRequestOptions delete(DeleteRequest request) {
        RingRequestOptions validated = write(request.getContext());
        if (request.getReturnPrevious()) throw KeyspaceErrors.needsConsensus("previous value");
        if (request.hasRange()) throw KeyspaceErrors.needsConsensus("delete of a range");
        return validated;
    }

    private RingRequestOptions write(RequestContext context) {
        ring.checkServes(context.getKeyspace());
        if (context.hasFence()) throw KeyspaceErrors.needsConsensus("fence");
        if ((context.getClientId() | context.getSequence() | context.getLowestUnanswered()) != 0) {
            throw KeyspaceErrors.needsConsensus("exactly-once write");
        }
        Optional<SessionTokenState> token = headers.session(context);
        token.ifPresent(state -> state.refuseOrderAfterGroups(context.getGuaranteesList()));
        QuorumOptions options = context.getQuorum();
        OptionalInt w = options.hasW() ? OptionalInt.of(options.getW()) : OptionalInt.empty();
        return validated(context, token, w);
    }

    RingRequestOptions range(RangeRequest request) {
        RingRequestOptions validated = read(request.getContext());
        Requests.checkRange(request);
        long modBounds = request.getMinModRevision() | request.getMaxModRevision();
        long createBounds = request.getMinCreateRevision() | request.getMaxCreateRevision();
        if (modBounds != 0 || createBounds != 0) throw KeyspaceErrors.needsConsensus("revisions");
        if (request.getSortValue() != 0 || request.getOrderValue() != 0) {
            throw GrpcErrors.unsupported(
                    "a quorum keyspace lists its keys only in ascending order: sort"
                            + " them in the client; not done");
        }
        return validated;
    }

    RingRequestOptions read(RequestContext context) {
        ring.checkServes(context.getKeyspace());
        QuorumOptions options = context.getQuorum();
        OptionalInt r = options.hasR() ? OptionalInt.of(options.getR()) : OptionalInt.empty();
        return switch (ReadLevel.of(context, headers)) {
            case ReadLevel.Session session -> validated(context, Optional.of(session.token()), r);
            case ReadLevel.Current _ when context.getLevelValue() == 0 ->
                    validated(context, Optional.empty(), r);
            case ReadLevel.Current _ when context.getLevel() == ConsistencyLevel.EVENTUAL ->
                    validated(context, Optional.empty(), OptionalInt.of(r.orElse(1)));
            case ReadLevel.Current _ -> throw KeyspaceErrors.needsConsensus("linearizable read");
            case ReadLevel.Bounded _ -> throw KeyspaceErrors.needsConsensus("bounded staleness");
            case ReadLevel.AtRevision _ -> throw KeyspaceErrors.needsConsensus("revisions");
        };
    }

    private RingRequestOptions validated(
            RequestContext context, Optional<SessionTokenState> token, OptionalInt quorum) {
        token.ifPresent(state -> state.requireEpoch(ring.epoch()));
        List<SessionGuarantee> guarantees = context.getGuaranteesList();
        RingSession session =
                token.map(state -> RingSessionCodec.session(state.inRing(), guarantees))
                        .orElse(RingSession.NONE);
        // Refuse the request if this node's metadata is older than the client's session: the
        // session has used a consensus group or quorum keyspace that this node does not know yet.
        // If the requested keyspace was deleted and recreated meanwhile, this node would serve the
        // old keyspace's data.
        if (token.isPresent() && token.get().usesGroupAfter(headers.lastGroup())) {
            throw ApiError.BEHIND.notDone(
                    "the session has used a keyspace that this member does not know yet");
        }
        long waitNanos =
                context.getWaitMs() > 0 ? Requests.nanos(context.getWaitMs()) : Long.MAX_VALUE;
        QuorumOptions asked = context.getQuorum();
        boolean needsContext = !asked.getNoContext() || asked.getContextFirst();
        var terms =
                new RingRequest.Options(
                        quorum, timeoutNanos(asked), session, waitNanos, needsContext);
        return new RingRequestOptions(context, token, terms);
    }

    /**
     * The timeout of a quorum operation: by default 3/4 of the call's remaining time, so that the
     * client gets a specific error rather than a missed deadline.
     */
    private static long timeoutNanos(QuorumOptions options) {
        Deadline deadline = Context.current().getDeadline();
        if (options.getTimeoutMs() != 0 || deadline == null)
            return Requests.nanos(options.getTimeoutMs());
        return Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS) / 4 * 3);
    }
}
