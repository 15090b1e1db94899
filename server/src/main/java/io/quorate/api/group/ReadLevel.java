package io.quorate.api.group;

import io.grpc.Context;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SessionTokenState;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SessionGuarantee;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** A read's consistency level. Each level builds its own replica request and response header. */
public sealed interface ReadLevel {

    ReadLevel LINEARIZABLE = new Current(ReplicaInput.ReadLevel.LINEARIZABLE);
    ReadLevel EVENTUAL = new Current(ReplicaInput.ReadLevel.EVENTUAL);

    /**
     * A gRPC context key. If true, a read-only transaction or a lease listing is served from the
     * local replica, as an eventual read. Only the etcd API sets this key. The key is needed
     * because those two requests have no field for a consistency level.
     */
    Context.Key<Boolean> IS_LOCAL = Context.keyWithDefault("is-local", false);

    ReplicaInput.Request read(ReadCallback callback);

    ResponseHeader header(ResponseHeaders headers, ReplicaPosition position);

    /** The level that a request asks for. Throws a gRPC error if its options are invalid. */
    static ReadLevel of(RequestContext context, ResponseHeaders headers) {
        checkCompatible(context);
        return switch (context.getLevel()) {
            case CONSISTENCY_LEVEL_UNSPECIFIED, LINEARIZABLE -> LINEARIZABLE;
            case EVENTUAL -> EVENTUAL;
            case AT_REVISION -> AtRevision.of(context);
            case SESSION -> Session.of(context, headers);
            case BOUNDED -> Bounded.of(context);
            case UNRECOGNIZED ->
                    throw GrpcErrors.invalid(
                            "unknown consistency level " + context.getLevelValue());
        };
    }

    /**
     * Rejects options that the requested consistency level does not use. If they were silently
     * ignored, the client would rely on a guarantee that it does not get.
     */
    private static void checkCompatible(RequestContext context) {
        ConsistencyLevel level = context.getLevel();
        if (!context.getRevisions().isEmpty())
            throw GrpcErrors.invalid(
                    "a token of revisions is only for a range or a watch across partitions");
        if ((context.getAtRevision() != 0) != (level == ConsistencyLevel.AT_REVISION)) {
            throw GrpcErrors.invalid("at_revision and the level AT_REVISION need each other");
        }
        if ((context.getMaxStalenessMs() != 0) != (level == ConsistencyLevel.BOUNDED)) {
            throw GrpcErrors.invalid("max_staleness_ms and the level BOUNDED need each other");
        }
        boolean isOfSession =
                !context.getSessionToken().isEmpty()
                        || context.getGuaranteesCount() != 0
                        || context.getWaitMs() != 0;
        if (isOfSession && level != ConsistencyLevel.SESSION) {
            throw GrpcErrors.invalid(
                    "session_token, guarantees and wait_ms need the level SESSION");
        }
    }

    /** A linearizable or eventual read of the latest state. */
    record Current(ReplicaInput.ReadLevel level) implements ReadLevel {

        @Override
        public ReplicaInput.Request read(ReadCallback callback) {
            return switch (level) {
                case LINEARIZABLE -> new ReplicaInput.Read(level, callback);
                case EVENTUAL -> new ReplicaInput.Read(level, new NoStateGuard(callback));
            };
        }

        @Override
        public ResponseHeader header(ResponseHeaders headers, ReplicaPosition position) {
            return headers.ofRead(position, level);
        }
    }

    /**
     * Fails a local read if this member has not applied any log entry yet. Such a member has no
     * state, so the read would wrongly report that there are no keys.
     */
    record NoStateGuard(ReadCallback response) implements ReadCallback {

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition position) {
            if (state.applied().index() == 0) response.failed(new Failure.NoState());
            else response.serve(state, position);
        }

        @Override
        public void failed(Failure failure) {
            response.failed(failure);
        }
    }

    /** A read of the state as it was at a given revision. */
    record AtRevision(long revision) implements ReadLevel {

        private static AtRevision of(RequestContext context) {
            if (context.getAtRevision() < 0) throw GrpcErrors.invalid("at_revision is over 2^63");
            return new AtRevision(context.getAtRevision());
        }

        @Override
        public ReplicaInput.Request read(ReadCallback callback) {
            return new ReplicaInput.ReadAtRevision(revision, callback);
        }

        @Override
        public ResponseHeader header(ResponseHeaders headers, ReplicaPosition position) {
            return headers.of(position, revision).setLevel(ConsistencyLevel.AT_REVISION).build();
        }
    }

    /**
     * A session-consistent read. It waits until this node has applied every write that the client's
     * session has seen, and then reads the local state.
     */
    record Session(
            SessionTokenState token,
            List<SessionGuarantee> guarantees,
            long waitNanosMax,
            boolean mayBeRecreated)
            implements ReadLevel {

        private static Session of(RequestContext context, ResponseHeaders headers) {
            List<SessionGuarantee> guarantees = context.getGuaranteesList();
            if (guarantees.contains(SessionGuarantee.UNRECOGNIZED)
                    || guarantees.contains(SessionGuarantee.SESSION_GUARANTEE_UNSPECIFIED)) {
                throw GrpcErrors.invalid("unknown session guarantee");
            }
            // The client can limit how long the read waits for this node to catch up. A value of 0,
            // or of a day or more, leaves only the replica's own limit. The protobuf field is
            // unsigned, so a value that is negative in Java also means more than a day.
            long waitMs = context.getWaitMs();
            boolean isLimited = waitMs > 0 && waitMs < TimeUnit.DAYS.toMillis(1);
            SessionTokenState token = headers.token(context);
            return new Session(
                    token,
                    guarantees,
                    isLimited ? TimeUnit.MILLISECONDS.toNanos(waitMs) : Long.MAX_VALUE,
                    headers.mayBeRecreatedFor(token, guarantees));
        }

        /** Builds the read. If the session has seen nothing yet, an eventual read suffices. */
        @Override
        public ReplicaInput.Request read(ReadCallback callback) {
            if (token.isNew()) return EVENTUAL.read(callback);
            // The session may have used a newer keyspace of the same name, which this node does not
            // know yet. A linearizable read makes the node catch up.
            if (mayBeRecreated) return LINEARIZABLE.read(callback);
            Floor floor = token.requiredFloor(guarantees);
            return new ReplicaInput.ReadSession(floor, waitNanosMax, new NoStateGuard(callback));
        }

        @Override
        public ResponseHeader header(ResponseHeaders headers, ReplicaPosition position) {
            return headers.of(position, position.revision())
                    .setLevel(ConsistencyLevel.SESSION)
                    .addAllGuarantees(guarantees)
                    .setSessionToken(token.afterRead(position.reached()))
                    .build();
        }
    }

    /** A bounded-staleness read of this node's state. */
    record Bounded(long stalenessNanosMax) implements ReadLevel {

        /** The largest staleness bound, one day. Beyond it, clients can use eventual reads. */
        private static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

        private static final long NANOS_PER_MILLI = 1_000_000;

        private static Bounded of(RequestContext context) {
            long millis = context.getMaxStalenessMs();
            if (millis < 0 || millis > MILLIS_MAX) {
                throw GrpcErrors.invalid("max_staleness_ms is at most " + MILLIS_MAX);
            }
            return new Bounded(TimeUnit.MILLISECONDS.toNanos(millis));
        }

        @Override
        public ReplicaInput.Request read(ReadCallback callback) {
            return new ReplicaInput.ReadBounded(stalenessNanosMax, callback);
        }

        @Override
        public ResponseHeader header(ResponseHeaders headers, ReplicaPosition position) {
            return headers.of(position, position.revision())
                    .setLevel(ConsistencyLevel.BOUNDED)
                    .setStalenessMs(Math.ceilDiv(position.stalenessNanos(), NANOS_PER_MILLI))
                    .build();
        }
    }
}
