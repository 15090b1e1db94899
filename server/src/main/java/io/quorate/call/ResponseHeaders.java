package io.quorate.call;

import com.google.protobuf.ByteString;

import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SessionGuarantee;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Builds the response headers of one group or ring.
 *
 * @param directory the newest keyspace directory that this node has seen
 * @param epoch how many restores and disaster failovers the group has had, as this node knows
 * @param firstRevision the revision that this node has applied in group 1
 */
public record ResponseHeaders(
        long clusterId,
        String node,
        GroupId group,
        Supplier<Directory> directory,
        LongSupplier epoch,
        LongSupplier firstRevision) {

    /**
     * Creates a header builder for group 1 that knows no other groups, and assumes that the cluster
     * was never restored (epoch 0). In a restored cluster, do not use it for a session's writes.
     */
    public ResponseHeaders(LocalNodeInfo self) {
        this(self, GroupId.FIRST, () -> Directory.EMPTY, () -> 0);
    }

    /** Creates a header builder that assumes that this node never lags in group 1. */
    public ResponseHeaders(
            LocalNodeInfo self, GroupId group, Supplier<Directory> directory, LongSupplier epoch) {
        this(self.clusterId(), self.node().name(), group, directory, epoch, () -> Long.MAX_VALUE);
    }

    /** A copy that knows how far this node has applied group 1. */
    public ResponseHeaders withFirstRevision(LongSupplier applied) {
        return new ResponseHeaders(clusterId, node, group, directory, epoch, applied);
    }

    /** A group's number as sent in responses. Group 1 is sent as 0, which protobuf omits. */
    public static int onWire(GroupId group) {
        return group.isFirst() ? 0 : group.value();
    }

    /** Decodes a session token for this group. Throws a gRPC error if it is invalid. */
    public SessionTokenState token(RequestContext context) {
        return SessionTokenState.read(context.getSessionToken(), clusterId, group)
                .without(group -> directory.get().hasEnded(group));
    }

    /** The highest group number that this node knows of. */
    public GroupId lastGroup() {
        GroupId last = directory.get().last();
        return last.compareTo(group) < 0 ? group : last;
    }

    /**
     * Whether a session may have used this group's keyspace after it was deleted and created again.
     * It then lives in a group that this node does not know, or in a part of group 1 that this node
     * has not applied.
     */
    public boolean mayBeRecreatedFor(
            SessionTokenState token, Collection<SessionGuarantee> guarantees) {
        if (token.usesGroupAfter(lastGroup())) return true;
        if (group.isFirst()) return false;
        Floor first = token.in(GroupId.FIRST).requiredFloor(guarantees);
        return first.epoch() == epoch.getAsLong() && first.revision() > firstRevision.getAsLong();
    }

    public ResponseHeader ofRead(ReplicaPosition position, ReplicaInput.ReadLevel level) {
        return of(position, position.revision())
                .setLevel(
                        switch (level) {
                            case LINEARIZABLE -> ConsistencyLevel.LINEARIZABLE;
                            case EVENTUAL -> ConsistencyLevel.EVENTUAL;
                        })
                .build();
    }

    /** The session of a write, if it has one. Throws a gRPC error if its token is invalid. */
    public Optional<SessionTokenState> session(RequestContext context) {
        if (context.getSessionToken().isEmpty() && context.getLevel() != ConsistencyLevel.SESSION) {
            return Optional.empty();
        }
        SessionTokenState token = token(context);
        token.requireEpoch(epoch.getAsLong());
        token.refuseOrderAfterRings(context.getGuaranteesList());
        return Optional.of(token);
    }

    /** The header for a write that created a revision. */
    public ResponseHeader ofWrite(
            ReplicaPosition position, long revision, Optional<SessionTokenState> session) {
        return ofCommand(position, revision, session, SessionTokenState::afterWrite);
    }

    /** The header for a change that created no revision. It carries the current revision. */
    public ResponseHeader ofChange(ReplicaPosition position) {
        return ofChange(position, position.revision());
    }

    /** The header for a change that created a revision, outside any session. */
    public ResponseHeader ofChange(ReplicaPosition position, long revision) {
        return ofWrite(position, revision, Optional.empty());
    }

    /** The header for a write that changed nothing. The session token records it as a read. */
    public ResponseHeader ofNoChange(
            ReplicaPosition position, long revision, Optional<SessionTokenState> session) {
        return ofCommand(position, revision, session, SessionTokenState::afterRead);
    }

    /**
     * The header for a transaction. The session counts it as a read and a write, at the revision
     * that it created, or at the current one if it changed nothing.
     */
    public ResponseHeader ofTxn(
            ReplicaPosition position, long revision, Optional<SessionTokenState> session) {
        return ofCommand(position, revision, session, SessionTokenState::afterBoth);
    }

    /**
     * The header for one group's part of a cross-group transaction. It has no term, because only
     * that group's leader is sure to know the term.
     */
    public ResponseHeader ofPart(GroupId group, Floor met) {
        return ofEpoch(met.epoch())
                .setGroup(onWire(group))
                .setRevision(met.revision())
                .setLevel(ConsistencyLevel.LINEARIZABLE)
                .build();
    }

    /** The header for a cross-group transaction, given its revision in each group. */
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

    /** A header that still lacks its consistency level and session token. */
    public ResponseHeader.Builder of(ReplicaPosition position, long revision) {
        return ofEpoch(position.epoch()).setTerm(position.term()).setRevision(revision);
    }

    /**
     * A response header without a term or revision, as needed for a quorum keyspace, which has
     * neither. It does carry the epoch, which rises at each restore or disaster failover.
     */
    public ResponseHeader.Builder ofEpoch(long epoch) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setNode(node)
                .setGroup(onWire(group))
                .setEpoch(epoch);
    }
}
