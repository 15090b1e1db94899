package io.quorate.adapter.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.dynamo.ServedRing;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Following;
import io.quorate.core.directory.GroupAvailability;
import io.quorate.core.directory.Home;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Members;
import io.quorate.replica.Arrival;
import io.quorate.replica.Standing;
import io.quorate.v1.Group;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListGroupsResponse;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** Describes the groups of this node. On the loop. */
final class GroupsService extends GroupsGrpc.GroupsImplBase {

    private final Headers headers;
    private final GrpcPeers peers;
    private final Holdings holdings;

    GroupsService(GrpcPeers peers, Holdings holdings) {
        this.headers = new Headers(peers.self());
        this.peers = peers;
        this.holdings = holdings;
    }

    @Override
    public void list(ListGroupsRequest request, StreamObserver<ListGroupsResponse> responses) {
        Answers.send(responses, list());
    }

    ListGroupsResponse list() {
        List<ServedGroup> groups = holdings.groups();
        ServedGroup first = groups.getFirst();
        Standing standing = Standing.of(first.bearings().round(), first.state());
        var response =
                ListGroupsResponse.newBuilder()
                        .setHeader(headers.ofRead(standing, Arrival.Level.EVENTUAL));
        for (ServedGroup group : groups) {
            if (!holdings.directory().hasEnded(group.id()))
                response.addGroups(describe(group, first.bearings().members()));
        }
        for (ServedRing ring : holdings.rings()) {
            if (ring.status().get().condition() == Condition.SERVING)
                response.addServingRings(ring.id().value());
        }
        return response.setCannotWrite(!holdings.canWrite()).build();
    }

    private Group describe(ServedGroup group, Members cluster) {
        Bearings bearings = group.bearings();
        Members members = bearings.members();
        Optional<Home> home = holdings.directory().find(group.id());
        return Group.newBuilder()
                .setNumber(group.id().value())
                .setKeyspace(home.map(found -> found.keyspace().name()).orElse(""))
                .setEngine(group.engine().word())
                .setRole(StatusDescription.role(bearings.role()))
                .setLeader(bearings.leader().map(NodeId::name).orElse(""))
                .setTerm(bearings.round())
                .setRevision(group.state().revision())
                .setCommitIndex(bearings.commitIndex())
                .setAppliedIndex(group.state().applied().index())
                .setStoreBytes(group.storage().storeBytes())
                .addAllVoters(names(members.voters()))
                .addAllJointVoters(names(jointVoters(members)))
                .setWriteQuorum(members.writeQuorum())
                .setWhyBehind(whyBehind(bearings, cluster))
                .build();
    }

    private String whyBehind(Bearings group, Members cluster) {
        Members members = group.members();
        if (cluster.isEmpty() || cluster.isChanging() || members.isEmpty()) return "";
        if (Following.hasMembersOf(members, cluster)) return "";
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
        return nodes.stream().map(NodeId::name).toList();
    }
}
