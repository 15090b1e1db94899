package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.PartitionableCluster;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Keyspaces that are deleted and made again while a member, or a watch, is cut off. */
@Timeout(300)
@EmbeddedNodes
class RecreatedKeyspaceIT {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final Bytes KEY = Bytes.utf8("key");

    private enum Kind {
        FIRST,
        GROUP,
        RING;

        KeyspaceResult create(Keyspaces all, String name) {
            return switch (this) {
                case FIRST -> all.create(name, KeyspaceLimits.NONE);
                case GROUP -> all.createInNewGroup(name, KeyspaceLimits.NONE);
                case RING ->
                        all.createQuorum(name, KeyspaceLimits.NONE, QuorumSettings.of(2, 1, 1));
            };
        }
    }

    private record Change(String name, Kind from, Kind to) {}

    private static final List<Change> CHANGES =
            List.of(
                    new Change("a", Kind.GROUP, Kind.GROUP),
                    new Change("b", Kind.GROUP, Kind.FIRST),
                    new Change("c", Kind.RING, Kind.GROUP),
                    new Change("d", Kind.FIRST, Kind.RING));

    @Test
    void clientsNeitherMissTheNewKeyspaceNorTakeItForTheOldOne() {
        try (var split = new PartitionableCluster("recreated-keyspace")) {
            split.start();
            LocalCluster cluster = split.cluster();
            cluster.awaitNewestVersion();
            KvdNode n1 = cluster.node("n1");
            KvdNode n3 = cluster.node("n3");
            String majority = n1.clientAddress() + "," + cluster.node("n2").clientAddress();
            String cutOffFirst = n3.clientAddress() + "," + majority;
            try (KvClient admin = LongTimeoutClient.of(majority);
                    KvClient atN3 = LongTimeoutClient.of(n3.clientAddress())) {
                aWatchEndsWithItsKeyspace(admin, n1);
                for (Change each : CHANGES) create(admin, n1, each.from(), each.name());
                for (Change each : CHANGES) atN3.keyspace(each.name()).get(KEY);
                split.partition("n3", List.of("n1", "n2"));

                Map<String, Integer> groups = new TreeMap<>();
                for (Change each : CHANGES) {
                    delete(admin, n1, each.name());
                    create(admin, n1, each.to(), each.name());
                    groups.put(each.name(), admin.groups().of(each.name()));
                }

                groups.forEach((name, group) -> {
                    try (KvClient reader = LongTimeoutClient.of(cutOffFirst);
                            KvClient caller = LongTimeoutClient.of(cutOffFirst)) {
                        assertEquals(group, reader.keyspace(name).get(KEY).header().group(), name);
                        assertEquals(group, caller.groups().of(name), name);
                    }
                });
            }
        }
    }

    private static void aWatchEndsWithItsKeyspace(KvClient admin, KvdNode node) {
        create(admin, node, Kind.FIRST, "watched");
        try (TcpProxy relay = TcpProxy.to(node.clientAddress());
                KvClient watcher = LongTimeoutClient.of(relay.address());
                Watch watch = watcher.keyspace("watched").watch(WatchQuery.key(KEY))) {
            relay.block(_ -> true);
            delete(admin, node, "watched");
            create(admin, node, Kind.FIRST, "watched");
            admin.exactlyOnce().keyspace("watched").put(KEY, KEY);
            relay.block(_ -> false);

            var end =
                    assertThrows(
                            KvException.class,
                            () -> {
                                while (true) assertEquals(List.of(), watch.next().changes());
                            });
            assertEquals(Reason.KEYSPACE_NOT_FOUND, end.reason());
        }
    }

    private static void create(KvClient admin, KvdNode node, Kind kind, String name) {
        repeat(node, () -> kind.create(admin.keyspaces(), name), Reason.KEYSPACE_EXISTS);
    }

    private static void delete(KvClient admin, KvdNode node, String name) {
        repeat(node, () -> admin.keyspaces().delete(name), Reason.KEYSPACE_NOT_FOUND);
        node.await(
                DEADLINE,
                "has freed the name",
                () ->
                        admin.keyspaces().list().keyspaces().stream()
                                .noneMatch(its -> its.name().equals(name)));
    }

    /** An election may leave the outcome of a change unknown. */
    private static void repeat(KvdNode node, Supplier<KeyspaceResult> change, Reason ifDone) {
        node.await(
                DEADLINE,
                "takes the change",
                () -> {
                    try {
                        var _ = change.get();
                        return true;
                    } catch (KvException why) {
                        return why.reason() == ifDone;
                    }
                });
    }
}
