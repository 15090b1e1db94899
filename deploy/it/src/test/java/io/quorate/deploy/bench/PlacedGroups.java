package io.quorate.deploy.bench;

import io.quorate.client.KvClient;
import io.quorate.client.Placement;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Creates and moves the placed groups of a benchmark, by their keyspaces. */
record PlacedGroups(Cluster cluster, KvClient client) {

    private static final Duration MOVE_DEADLINE = Duration.ofMinutes(30);

    void create(String name) {
        cluster.repeatUntilDone("keyspace create " + name + " --group new --copies 3");
    }

    /** The group, once it has a leader and no move. */
    Placement.Group settled(String name) {
        cluster.node(0)
                .await(MOVE_DEADLINE, "has no move of " + name, () -> find(name).isPresent());
        return find(name).orElseGet(() -> settled(name));
    }

    private Optional<Placement.Group> find(String name) {
        return client.placement().status().groups().stream()
                .filter(group ->
                        group.keyspace().equals(name)
                                && group.move().isEmpty()
                                && !group.leader().isEmpty())
                .findAny();
    }

    /** One of these nodes that has no replica of the group. */
    static String freeNode(Placement.Group group, List<String> nodes) {
        return nodes.stream().filter(id -> !group.replicas().contains(id)).findAny().orElseThrow();
    }

    /** Returns when the move has ended. */
    void move(String name, String from, String to) {
        client.placement().move(settled(name).number(), from, to);
        settled(name);
    }
}
