package io.quorate.deploy.bench;

import io.quorate.client.KvClient;
import io.quorate.client.Placement;

/** Creates and moves the placed groups of a benchmark, by their keyspaces. */
record PlacedGroups(Cluster cluster, KvClient client) {

    private static final long POLL_MILLIS = 50;

    void create(String name) {
        cluster.repeatUntilDone("keyspace create " + name + " --group new --copies 3");
    }

    /** The group, once it has a leader and no move. */
    Placement.Group settled(String name) throws InterruptedException {
        while (true) {
            for (Placement.Group group : client.placement().status().groups()) {
                if (group.keyspace().equals(name)
                        && group.move().isEmpty()
                        && !group.leader().isEmpty()) return group;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Returns when the move has ended. */
    void move(String name, String from, String to) throws InterruptedException {
        client.placement().move(settled(name).number(), from, to);
        settled(name);
    }
}
