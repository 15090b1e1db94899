package io.quorate.adapter.grpc.call;

import com.google.protobuf.ByteString;

import io.quorate.adapter.grpc.peer.LocalNodeInfo;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SessionGuarantee;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Builds the headers of all responses. */
public final class ResponseHeaders {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long clusterId;
    private final String node;
    private final GroupId group;
    private final Supplier<Directory> directory;
    private final LongSupplier epoch;

    /** For group 1. */
    public ResponseHeaders(LocalNodeInfo self) {
        this(self, GroupId.FIRST);
    }

    /** For a group that knows no later one, and takes no writes of sessions after a restore. */
    public ResponseHeaders(LocalNodeInfo self, GroupId group) {
        this(self, group, () -> Directory.EMPTY, () -> 0);
    }

    /**
     * @param directory the newest that this node has seen
     * @param epoch that of the group on this node
     */
    public ResponseHeaders(
            LocalNodeInfo self, GroupId group, Supplier<Directory> directory, LongSupplier epoch) {
        this.epoch = epoch;
        this.directory = directory;
        this.group = group;
        this.clusterId = self.clusterId();
        this.node = self.node().name();
    }

    /** Responses of group 1 leave its number out. */
    public static int onWire(GroupId group) {
        return group.isFirst() ? 0 : group.value();
    }

    /** Reads a session's token for this group. Throws the call's status if it is invalid. */
    public SessionTokenState token(RequestContext context) {
        return SessionTokenState.read(context.getSessionToken(), clusterId, group)
                .without(its -> directory.get().hasEnded(its));
    }

    /** The highest number of a group that this node knows of. */
    public GroupId lastGroup() {
        GroupId last = directory.get().last();
        return last.compareTo(group) < 0 ? group : last;
    }

    /** The cluster's id in all headers. */
    public long clusterId() {
        return clusterId;
    }

    /** For a read that met its consistency level. */
    public ResponseHeader ofRead(ReplicaPosition position, ReplicaInput.ReadLevel level) {
        return of(position, position.revision())
                .setLevel(
                        switch (level) {
                            case LINEARIZABLE -> ConsistencyLevel.LINEARIZABLE;
                            case EVENTUAL -> ConsistencyLevel.EVENTUAL;
                        })
                .build();
    }

    /** For a read at a past revision. */
    public ResponseHeader ofReadAt(ReplicaPosition position, long revision) {
        return of(position, revision).setLevel(ConsistencyLevel.AT_REVISION).build();
    }

    /** For a session's read, with the session's new token. */
    public ResponseHeader ofSession(
            ReplicaPosition position, SessionTokenState token, List<SessionGuarantee> guarantees) {
        return of(position, position.revision())
                .setLevel(ConsistencyLevel.SESSION)
                .addAllGuarantees(guarantees)
                .setSessionToken(token.afterRead(position.reached()))
                .build();
    }

    /** For a read with bounded staleness. Part of a millisecond counts as a whole one. */
    public ResponseHeader ofBounded(ReplicaPosition position) {
        long millis = Math.ceilDiv(position.stalenessNanos(), NANOS_PER_MILLI);
        return of(position, position.revision())
                .setLevel(ConsistencyLevel.BOUNDED)
                .setStalenessMs(millis)
                .build();
    }

    /** The session of a write, if it has one. Throws the call's status if its token is invalid. */
    public Optional<SessionTokenState> session(RequestContext context) {
        if (context.getSessionToken().isEmpty() && context.getLevel() != ConsistencyLevel.SESSION) {
            return Optional.empty();
        }
        SessionTokenState token = token(context);
        token.requireEpoch(epoch.getAsLong());
        token.refuseOrderAfterRings(context.getGuaranteesList());
        return Optional.of(token);
    }

    /** For a write that made a revision. */
    public ResponseHeader ofWrite(
            ReplicaPosition position, long revision, Optional<SessionTokenState> session) {
        return ofCommand(position, revision, session, SessionTokenState::afterWrite);
    }

    /** For a change that made no revision. The header has the current one. */
    public ResponseHeader ofChange(ReplicaPosition position) {
        return ofChange(position, position.revision());
    }

    /** For a change without a session that made a revision. */
    public ResponseHeader ofChange(ReplicaPosition position, long revision) {
        return ofWrite(position, revision, Optional.empty());
    }

    /** For a write that changed nothing. For the session it counts as a read of the revision. */
    public ResponseHeader ofNoChange(
            ReplicaPosition position, long revision, Optional<SessionTokenState> session) {
        return ofCommand(position, revision, session, SessionTokenState::afterRead);
    }

    /**
     * For a transaction. It has read at the revision that it made, or at the current one if it
     * changed nothing.
     */
    public ResponseHeader ofTxn(
            ReplicaPosition position, long revision, Optional<SessionTokenState> session) {
        return ofCommand(position, revision, session, SessionTokenState::afterBoth);
    }

    /**
     * For a part of a transaction in any group. Only that group's leader is sure to know its term.
     */
    public ResponseHeader ofPart(GroupId its, Floor met) {
        return ofEpoch(met.epoch())
                .setGroup(onWire(its))
                .setRevision(met.revision())
                .setLevel(ConsistencyLevel.LINEARIZABLE)
                .build();
    }

    /** For a transaction across groups, which has met a revision in each of some groups. */
    public ResponseHeader ofMultiTxn(
            ReplicaPosition position,
            Map<GroupId, Floor> met,
            Optional<SessionTokenState> session) {
        var header =
                of(position, met.getOrDefault(group, position.reached()).revision())
                        .setLevel(ConsistencyLevel.LINEARIZABLE);
        session.ifPresent(token -> header.setSessionToken(token.afterBoth(met)));
        return header.build();
    }

    /** Makes a header. If the command has a session, {@code next} gives the session's new token. */
    private ResponseHeader ofCommand(
            ReplicaPosition position,
            long revision,
            Optional<SessionTokenState> session,
            BiFunction<SessionTokenState, Floor, ByteString> next) {
        var header = of(position, revision).setLevel(ConsistencyLevel.LINEARIZABLE);
        var met = new Floor(position.epoch(), revision);
        session.ifPresent(token -> header.setSessionToken(next.apply(token, met)));
        return header.build();
    }

    /** For a response of a watch. The revision is the last that this node has applied. */
    public ResponseHeader ofWatch(ReplicaPosition position) {
        return of(position, position.revision()).build();
    }

    private ResponseHeader.Builder of(ReplicaPosition position, long revision) {
        return ofEpoch(position.epoch()).setTerm(position.term()).setRevision(revision);
    }

    /** Without term and revision, which a ring does not have. */
    public ResponseHeader.Builder ofEpoch(long epoch) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setNode(node)
                .setGroup(onWire(group))
                .setEpoch(epoch);
    }
}
