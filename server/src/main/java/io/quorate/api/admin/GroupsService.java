package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.ring.ServedRing;
import io.quorate.auth.Permit;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.NodeId;
import io.quorate.core.directory.GroupAvailability;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.MembershipSync;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Members;
import io.quorate.peer.GrpcPeers;
import io.quorate.transport.Responses;
import io.quorate.v1.Group;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListGroupsResponse;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** The gRPC service that lists this node's groups. Runs on the event loop. */
record GroupsService(GrpcPeers peers, LocalGroups localGroups) implements GroupsGrpc.AsyncService {

    @Override
    public void list(ListGroupsRequest request, StreamObserver<ListGroupsResponse> responses) {
        Responses.send(responses, list(Permit.ofCall()));
    }

    /** Lists the consensus groups and quorum keyspaces that the caller may see. */
    ListGroupsResponse list(Permit permit) {
        List<ServedGroup> groups = localGroups.groups().get();
        ServedGroup first = groups.getFirst();
        var headers = new ResponseHeaders(peers.self());
        var response = ListGroupsResponse.newBuilder().setHeader(first.header(headers));
        for (ServedGroup group : groups) {
            if (localGroups.directory().hasEnded(group.id()) || !permit.sees(group.id())) continue;
            response.addGroups(describe(group, first.engineView().members()));
            if (group.condition().get().isCorrupt()) response.addCorruptGroups(group.id().value());
        }
        // Hide the size of the metadata group (group 1) from a tenant, because the size would
        // reveal how much other users store in that group. A tenant is a user who has their own
        // default keyspace and lacks the monitoring right OBSERVE.
        if (permit.isTenant() && permit.sees(first.id()))
            response.getGroupsBuilder(0).clearStoreBytes();
        for (ServedRing ring : localGroups.rings().get()) {
            if (!permit.sees(ring.id())) continue;
            RingStatus status = ring.status().get();
            if (status.condition() == ReplicaCondition.SERVING)
                response.addServingRings(ring.id().value());
            if (status.awaitsRecovery()) response.addIncompleteRings(ring.id().value());
        }
        return response.setCannotWrite(!localGroups.scheduler().canWrite())
                .setTakesPlainPeers(localGroups.takesPlainPeers())
                .build();
    }

    Group describe(ServedGroup group, Members cluster) {
        EngineView engineView = group.engineView();
        Members members = engineView.members();
        Optional<KeyspaceLocation> home = localGroups.directory().find(group.id());
        return Group.newBuilder()
                .setNumber(group.id().value())
                .setKeyspace(home.map(found -> found.keyspace().name()).orElse(""))
                .setEngine(group.engine().word())
                .setRole(StatusBuilder.role(engineView.role()))
                .setLeader(engineView.leader().map(NodeId::node).map(NodeId::name).orElse(""))
                .setTerm(engineView.round())
                .setRevision(group.state().revision())
                .setCommitIndex(engineView.commitIndex())
                .setAppliedIndex(group.state().applied().index())
                .setStoreBytes(group.state().storeBytes())
                .addAllVoters(names(members.voters()))
                .addAllJointVoters(names(jointVoters(members)))
                .setWriteQuorum(members.writeQuorum())
                .setDamaged(group.state().damage().isPresent())
                .setWhyBehind(
                        home.flatMap(KeyspaceLocation::placed).isPresent()
                                ? ""
                                : whyBehind(engineView, cluster))
                .build();
    }

    private String whyBehind(EngineView group, Members cluster) {
        Members members = group.members();
        if (cluster.isEmpty() || cluster.isChanging() || members.isEmpty()) return "";
        if (MembershipSync.hasMembersOf(members, cluster)) return "";
        SortedSet<NodeId> up = peers.up();
        return new GroupAvailability(
                        members.voters(),
                        jointVoters(members),
                        members.writeQuorum(),
                        group.leader().isPresent(),
                        up,
                        up)
                .whyBehind(cluster);
    }

    private static SortedSet<NodeId> jointVoters(Members members) {
        return members.isJoint() ? members.nextVoters() : Collections.emptySortedSet();
    }

    static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::node).map(NodeId::name).toList();
    }
}
