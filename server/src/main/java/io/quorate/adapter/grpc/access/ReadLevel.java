package io.quorate.adapter.grpc.access;

import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.call.Token;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.replica.Arrival;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SessionGuarantee;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The consistency level of a read. It makes the request to the replica and the header of the response.
 */
public sealed interface ReadLevel {

    ReadLevel LINEARIZABLE = new Now(Arrival.Level.LINEARIZABLE);
    ReadLevel EVENTUAL = new Now(Arrival.Level.EVENTUAL);

    /** The request to the replica. */
    Arrival.Request read(ReadAnswer answer);

    /** The header of the response. */
    ResponseHeader header(Headers headers, Standing standing);

    /** The level that a request asks for. Throws the call's status if its options are invalid. */
    static ReadLevel of(RequestContext context, Headers headers) {
        checkGoTogether(context);
        return switch (context.getLevel()) {
            case CONSISTENCY_LEVEL_UNSPECIFIED, LINEARIZABLE -> LINEARIZABLE;
            case EVENTUAL -> EVENTUAL;
            case AT_REVISION -> AtRevision.of(context);
            case SESSION -> Session.of(context, headers);
            case BOUNDED -> Bounded.of(context);
            case UNRECOGNIZED ->
                    throw Failures.invalid("unknown consistency level " + context.getLevelValue());
        };
    }

    /**
     * Refuses options that the level ignores, because the client would rely on a promise that
     * nothing keeps.
     */
    private static void checkGoTogether(RequestContext context) {
        ConsistencyLevel level = context.getLevel();
        if ((context.getAtRevision() != 0) != (level == ConsistencyLevel.AT_REVISION)) {
            throw Failures.invalid("at_revision and the level AT_REVISION need each other");
        }
        if ((context.getMaxStalenessMs() != 0) != (level == ConsistencyLevel.BOUNDED)) {
            throw Failures.invalid("max_staleness_ms and the level BOUNDED need each other");
        }
        boolean isOfSession =
                !context.getSessionToken().isEmpty()
                        || context.getGuaranteesCount() != 0
                        || context.getWaitMs() != 0;
        if (isOfSession && level != ConsistencyLevel.SESSION) {
            throw Failures.invalid("session_token, guarantees and wait_ms need the level SESSION");
        }
    }

    /** The current state. */
    record Now(Arrival.Level level) implements ReadLevel {

        @Override
        public Arrival.Request read(ReadAnswer answer) {
            return switch (level) {
                case LINEARIZABLE -> new Arrival.Read(level, answer);
                case EVENTUAL -> new Arrival.Read(level, new OfAnyState(answer));
            };
        }

        @Override
        public ResponseHeader header(Headers headers, Standing standing) {
            return headers.ofRead(standing, level);
        }
    }

    /** The state at a revision. */
    record AtRevision(long revision) implements ReadLevel {

        private static AtRevision of(RequestContext context) {
            if (context.getAtRevision() < 0) throw Failures.invalid("at_revision is over 2^63");
            return new AtRevision(context.getAtRevision());
        }

        @Override
        public Arrival.Request read(ReadAnswer answer) {
            return new Arrival.ReadPast(revision, answer);
        }

        @Override
        public ResponseHeader header(Headers headers, Standing standing) {
            return headers.ofReadAt(standing, revision);
        }
    }

    /** This node's state, once it includes what the session has seen. */
    record Session(
            Token token, List<SessionGuarantee> guarantees, long waitNanosMax, GroupId lastGroup)
            implements ReadLevel {

        private static Session of(RequestContext context, Headers headers) {
            List<SessionGuarantee> guarantees = context.getGuaranteesList();
            if (guarantees.contains(SessionGuarantee.UNRECOGNIZED)
                    || guarantees.contains(SessionGuarantee.SESSION_GUARANTEE_UNSPECIFIED)) {
                throw Failures.invalid("unknown session guarantee");
            }
            // A longer time, or one beyond 2^63, means the replica's own limit.
            long waitMs = context.getWaitMs();
            boolean isLimited = waitMs > 0 && waitMs < TimeUnit.DAYS.toMillis(1);
            return new Session(
                    headers.token(context),
                    guarantees,
                    isLimited ? TimeUnit.MILLISECONDS.toNanos(waitMs) : Long.MAX_VALUE,
                    headers.lastGroup());
        }

        /** A new session has seen nothing yet, so it accepts any state. */
        @Override
        public Arrival.Request read(ReadAnswer answer) {
            if (token.isNew()) return EVENTUAL.read(answer);
            // The name of the keyspace may belong to a group that this node does not know yet.
            if (token.goesBeyond(lastGroup)) return LINEARIZABLE.read(answer);
            Floor floor = token.demand(guarantees);
            return new Arrival.ReadSession(floor, waitNanosMax, answer);
        }

        @Override
        public ResponseHeader header(Headers headers, Standing standing) {
            return headers.ofSession(standing, token, guarantees);
        }
    }

    /** This node's state, if it is fresh enough. */
    record Bounded(long stalenessNanosMax) implements ReadLevel {

        /** A day. For a greater staleness, clients can use eventual reads. */
        private static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

        private static Bounded of(RequestContext context) {
            long millis = context.getMaxStalenessMs();
            if (millis < 0 || millis > MILLIS_MAX) {
                throw Failures.invalid("max_staleness_ms is at most " + MILLIS_MAX);
            }
            return new Bounded(TimeUnit.MILLISECONDS.toNanos(millis));
        }

        @Override
        public Arrival.Request read(ReadAnswer answer) {
            return new Arrival.ReadBounded(stalenessNanosMax, answer);
        }

        @Override
        public ResponseHeader header(Headers headers, Standing standing) {
            return headers.ofBounded(standing);
        }
    }
}
