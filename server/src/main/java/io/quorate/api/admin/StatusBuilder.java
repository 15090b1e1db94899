package io.quorate.api.admin;

import com.google.protobuf.ByteString;

import io.quorate.call.ResponseHeaders;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.core.vote.Quorums;
import io.quorate.peer.GrpcPeers;
import io.quorate.peer.LocalNodeInfo;
import io.quorate.peer.PeerClocks;
import io.quorate.peer.PeerDirectory;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.v1.Liveness;
import io.quorate.v1.Member;
import io.quorate.v1.MembershipPhase;
import io.quorate.v1.Role;
import io.quorate.v1.Standing;
import io.quorate.v1.StatusResponse;
import io.quorate.wire.BuildCommit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the status response, which describes this node and its cluster. */
record StatusBuilder(
        GrpcPeers links, ResponseHeaders headers, ServedGroup group, LocalGroups localGroups) {

    StatusResponse of(ReplicaStatus replica, KeyValueMachine state, ReplicaPosition position) {
        EngineStatus engine = replica.engine();
        Members members = engine.members();
        int writeQuorum = Quorums.isFlexible(members) ? members.writeQuorum() : Members.MAJORITY;
        JournalStats journal = group.journal().get();
        var response =
                StatusResponse.newBuilder()
                        .setHeader(headers.ofRead(position, ReplicaInput.ReadLevel.EVENTUAL))
                        .setVersion(links.self().version())
                        .setBuildCommit(BuildCommit.current().orElse(""))
                        .setEngine(group.engine().word())
                        .setRole(role(engine.role()))
                        .setLeader(engine.leader().map(NodeId::node).map(NodeId::name).orElse(""))
                        .setCommitIndex(engine.commitIndex())
                        .setAppliedIndex(state.applied().index())
                        .setLastIndex(engine.lastIndex())
                        .setLastTerm(engine.lastTerm())
                        .setFirstIndex(journal.firstIndex())
                        .setJournalBytes(journal.bytes())
                        .setStoreBytes(group.state().storeBytes())
                        .setPhase(phase(members))
                        .setWriteQuorum(writeQuorum)
                        .setCompactedRevision(replica.history().compacted())
                        .setRemovedRevision(replica.history().removed())
                        .setJournalSyncUs(journal.syncMicros())
                        .setClusterVersion(state.clusterVersion())
                        .setDigest(ByteString.copyFrom(state.digest().encode().toArray()));
        for (var member : members.members()) response.addMembers(describe(member, engine));
        if (localGroups.directory().replicasOf(group.id()).isEmpty())
            members.removed().forEach(removed -> response.addRemovedIds(removed.name()));
        if (group.id().isFirst()) response.addAllProblems(localGroups.problems().get());
        return response.build();
    }

    /**
     * The status for a user without the {@code OBSERVE} right. It omits the hash of the store's
     * contents, because a user could use that hash to test guesses of a value. It also omits the
     * descriptions of the node's problems, because they name keyspaces.
     */
    static StatusResponse withoutDetails(StatusResponse status) {
        StatusResponse.Builder plain = status.toBuilder().clearDigest().clearProblems();
        if (status.getProblemsCount() > 0)
            plain.addProblems("has a problem, which a user with the right observe can see");
        return plain.build();
    }

    /**
     * The status for a tenant (a user with its own default keyspace and no {@code OBSERVE} right).
     * It omits figures that would reveal other users' load: the size and fsync time of the node's
     * write-ahead log, and the store size of the consensus group that all users share (group 1).
     */
    StatusResponse forTenant(StatusResponse status) {
        StatusResponse.Builder own = status.toBuilder().clearJournalBytes().clearJournalSyncUs();
        if (group.id().isFirst()) own.clearStoreBytes();
        return own.build();
    }

    /**
     * Lists the members, with only their names and client addresses filled in.
     *
     * @param port selects the addresses to list. If empty, lists the normal client addresses. If it
     *     names a keyspace, lists each member's dedicated etcd port for that keyspace. A member
     *     without such a port gets an empty address
     */
    List<Member> clientAddresses(Optional<String> port) {
        List<Member> members = new ArrayList<>();
        for (var member : group.engineView().members().members()) {
            var wire = Member.newBuilder().setId(member.id().name());
            String address =
                    port.isEmpty()
                            ? clientAddress(member.id())
                            : links.directory().etcdAddress(member.id(), port.get()).orElse("");
            members.add(wire.setClientAddress(address).build());
        }
        return members;
    }

    String clientAddress(NodeId id) {
        if (id.equals(links.self().node())) return links.self().clientAddress();
        return links.directory().clientAddress(id).orElse("");
    }

    private Member describe(io.quorate.core.engine.Member member, EngineStatus engine) {
        NodeId id = member.id().node();
        LocalNodeInfo self = links.self();
        PeerDirectory directory = links.directory();
        var description =
                Member.newBuilder()
                        .setId(id.name())
                        .setPeerAddress(
                                member.address().isEmpty() ? peerAddress(id) : member.address())
                        .setClientAddress(clientAddress(id))
                        .setZone(localGroups.zones().of(id))
                        .setLearner(engine.members().learners().contains(member.id()))
                        .setStanding(standing(member.now()))
                        .setNext(standing(member.next()));
        if (id.equals(self.node())) {
            description
                    .setConnected(true)
                    .setLiveness(Liveness.LIVENESS_ALIVE)
                    .setMatchIndex(engine.lastIndex())
                    .setIncarnation(self.incarnation())
                    .setClusterVersionMax(ClusterVersion.NEWEST);
        } else {
            description
                    .setConnected(directory.isConnected(id))
                    .setLiveness(liveness(directory.probes().on(id)))
                    .setMatchIndex(engine.matchIndexes().getOrDefault(member.id(), 0L))
                    .setIncarnation(member.incarnation().orElse(directory.incarnation(id)))
                    .setClusterVersionMax(directory.clusterVersion(id));
        }
        PeerClocks clocks = directory.clocks();
        var offset = id.equals(self.node()) ? clocks.ownOffset() : clocks.offset(id);
        if (offset.isPresent()) {
            description
                    .getClockBuilder()
                    .setOffsetMicros(offset.get().middle())
                    .setErrorMicros(offset.get().error());
        }
        return description.build();
    }

    /**
     * Looks up a node's peer address in the metadata group (group 1), which lists all members of
     * the cluster. The lookup is needed for groups that have replicas on only some members: their
     * own member lists contain no addresses.
     */
    private String peerAddress(NodeId node) {
        return localGroups
                .groups()
                .get()
                .getFirst()
                .engineView()
                .members()
                .find(node)
                .map(io.quorate.core.engine.Member::address)
                .orElse("");
    }

    private static Liveness liveness(MemberLiveness verdict) {
        return switch (verdict) {
            case UNKNOWN -> Liveness.LIVENESS_UNSPECIFIED;
            case ALIVE -> Liveness.LIVENESS_ALIVE;
            case SUSPECT -> Liveness.LIVENESS_SUSPECT;
            case DEAD -> Liveness.LIVENESS_DEAD;
        };
    }

    static Role role(EngineStatus.Role role) {
        return switch (role) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case CANDIDATE -> Role.CANDIDATE;
            case LEARNER -> Role.LEARNER;
            case OUTSIDER -> Role.OUTSIDER;
            case MENDING -> Role.MENDING;
        };
    }

    private static Standing standing(io.quorate.core.engine.Member.Suffrage standing) {
        return switch (standing) {
            case VOTER -> Standing.STANDING_VOTER;
            case LEARNER -> Standing.STANDING_LEARNER;
            case GONE -> Standing.STANDING_GONE;
        };
    }

    /**
     * The phase of this consensus group's membership change.
     *
     * <p>Group 1 stores the cluster's member list, so clients take group 1's phase as the phase of
     * the whole cluster. Group 1 therefore reports "settled" only after this node's other groups
     * have completed the change too. It does not wait for groups that have replicas on only some
     * members.
     */
    private MembershipPhase phase(Members members) {
        return switch (members.phase()) {
            case SETTLED ->
                    !group.id().isFirst() || localGroups.haveSyncedMembers().test(members)
                            ? MembershipPhase.MEMBERSHIP_SETTLED
                            : MembershipPhase.MEMBERSHIP_CATCHING_UP;
            case CATCHING_UP -> MembershipPhase.MEMBERSHIP_CATCHING_UP;
            case JOINT -> MembershipPhase.MEMBERSHIP_JOINT;
        };
    }
}
