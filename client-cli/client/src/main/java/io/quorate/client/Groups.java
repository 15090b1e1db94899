package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Floors;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListGroupsResponse;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The consensus groups of a cluster. Each has its own log, leader, revisions and leases. {@link
 * Keyspaces#createInNewGroup} makes one, and {@link KvClient#inGroup} speaks to one. Thread-safe.
 */
public final class Groups {

    /** Group 1, which holds the keyspace directory and all keyspaces without their own group. */
    public static final int FIRST = Floors.FIRST_GROUP;

    private final KvClient client;

    Groups(KvClient client) {
        this.client = client.inGroup(FIRST);
    }

    /**
     * The number of a keyspace's group. For a partitioned one, ask {@link KvClient#partitionOf}.
     *
     * @throws KvException with {@code KEYSPACE_NOT_FOUND} if there is no such keyspace
     */
    public int of(String keyspace) {
        Duration timeout = Duration.ofNanos(client.options().timeoutNanos());
        var options = RequestOptions.defaults().withTimeout(timeout).withKeyspace(keyspace);
        KvClient there = client.with(options);
        return client.options()
                .partitionKey()
                .map(there::partitionOf)
                .orElse(there)
                .calls
                .reach(RoutingMode.EXISTING, Optional.empty())
                .await();
    }

    /**
     * Lists the groups that the nearest member holds. This works without a majority too.
     *
     * @throws KvException if no member answers
     */
    public GroupList list() {
        var method = GroupsGrpc.getListMethod();
        var request = ListGroupsRequest.getDefaultInstance();
        return client.calls.request(CallKind.LOCAL_READ, method, request, Groups::all).await();
    }

    /** Lists the groups that one member holds. The address is its client host:port. */
    public CompletableFuture<GroupList> listAsync(String address) {
        var method = GroupsGrpc.getListMethod();
        var request = ListGroupsRequest.getDefaultInstance();
        return client.calls.askOne(address, method, request, Groups::all).userFuture();
    }

    private static GroupList all(ListGroupsResponse response) {
        return new GroupList(
                Wire.header(response.getHeader()),
                response.getGroupsList().stream().map(Groups::status).toList());
    }

    private static GroupStatus status(io.quorate.v1.Group group) {
        return new GroupStatus(
                group.getNumber(),
                group.getKeyspace(),
                group.getEngine(),
                Wire.role(group.getRole()),
                group.getLeader(),
                group.getTerm(),
                group.getRevision(),
                group.getCommitIndex(),
                group.getAppliedIndex(),
                group.getStoreBytes(),
                List.copyOf(group.getVotersList()),
                group.getWhyBehind());
    }
}
