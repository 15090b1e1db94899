package io.quorate.adapter.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.Bearings;
import io.quorate.replica.Arrival;
import io.quorate.replica.Standing;
import io.quorate.v1.Group;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListGroupsResponse;

import java.util.List;
import java.util.Optional;

/** Describes the groups of this node. On the loop. */
final class GroupsService extends GroupsGrpc.GroupsImplBase {

    private final Headers headers;
    private final Holdings holdings;

    GroupsService(Headers headers, Holdings holdings) {
        this.headers = headers;
        this.holdings = holdings;
    }

    @Override
    public void list(ListGroupsRequest request, StreamObserver<ListGroupsResponse> responses) {
        List<ServedGroup> groups = holdings.groups();
        ServedGroup first = groups.getFirst();
        Standing standing = Standing.of(first.bearings().round(), first.state());
        var response =
                ListGroupsResponse.newBuilder()
                        .setHeader(headers.ofRead(standing, Arrival.Level.EVENTUAL));
        for (ServedGroup group : groups) {
            if (!holdings.directory().hasEnded(group.id())) response.addGroups(describe(group));
        }
        Answers.send(responses, response.build());
    }

    private Group describe(ServedGroup group) {
        Bearings bearings = group.bearings();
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
                .addAllVoters(bearings.members().voters().stream().map(NodeId::name).toList())
                .build();
    }
}
