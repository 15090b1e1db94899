package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Fence;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyContext;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Session;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TwoSites;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Each way to begin a new history, against each thing that a client keeps from the lost end of the
 * old one. It goes on rightly, or is refused by name.
 */
@Timeout(600)
@EmbeddedNodes
class NewHistoryIT {

    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes KEPT = Bytes.utf8("kept");
    private static final Bytes LOST = Bytes.utf8("lost");

    enum Way {
        RESTORE,
        SECOND_RESTORE,
        PROMOTION,
        SURVIVING_VOTER,
        SURVIVING_STANDBY
    }

    private Way way;
    private LocalCluster cluster;

    /** The node that goes on. */
    private KvdNode heir;

    private Path backup;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start() {
        String name = "new-history-" + way.ordinal();
        int voters = way == Way.SURVIVING_VOTER ? 3 : 1;
        var sites =
                new TwoSites(
                        name, Stream.generate(NodeEnvironment::onLoopback).limit(voters).toList());
        cluster = sites.cluster();
        cluster.awaitNewestVersion();
        backup = Distribution.freshDirectory(name + "-backup").resolve("backup.qs");
        if (way == Way.PROMOTION || way == Way.SURVIVING_STANDBY)
            sites.addStandbys(List.of(NodeEnvironment.onLoopback()));
        heir = cluster.nodes().getLast();
        cluster.changeMembers(
                ("keyspace create carts --replication quorum --r 1 --w 1 --copies " + voters)
                        .split(" "));
    }

    /** The new history will lack all that follows. */
    private void cut(long revision) {
        if (way == Way.RESTORE || way == Way.SECOND_RESTORE) {
            cluster.kvctl(0, "snapshot", "save", backup.toString());
            if (way == Way.SECOND_RESTORE) restore("first");
        } else {
            DataAssertions.awaitRevision(heir, revision);
            heir.terminate();
        }
    }

    private void restore(String name) {
        heir.terminate();
        heir.wipe();
        cluster.start(heir, "--restore-from", backup.toString(), "--cluster-name", name);
        heir.awaitReady();
    }

    private void beginNewHistory(long kept) {
        if (way == Way.RESTORE || way == Way.SECOND_RESTORE) {
            restore("second");
            return;
        }
        List<KvdNode> lost = cluster.nodes().stream().filter(KvdNode::isAlive).toList();
        KvdNode.killAtOnce(lost);
        lost.forEach(KvdNode::awaitEnd);
        if (way != Way.PROMOTION) {
            restartHeir("--sole-survivor");
            assertEquals(0, heir.awaitEnd());
        }
        restartHeir();
        if (way == Way.PROMOTION) {
            String said = Eventually.get(() -> atHeir("standby promote west").expect(0)).text();
            assertTrue(said.contains("last revisions that stay: default " + kept), said);
        }
        Eventually.holds(() -> atHeir("get key").expect(0));
        if (way == Way.SURVIVING_STANDBY)
            Eventually.holds(() -> {
                // It finds nothing to give up until the ring knows of the removal.
                atHeir("keyspace recover carts --accept-data-loss").expect(0);
                atHeir("--keyspace carts --timeout 2s put probe 1").expect(0);
            });
    }

    private void restartHeir(String... flags) {
        if (way == Way.SURVIVING_VOTER) cluster.start(heir, flags);
        else cluster.rejoin(heir, flags);
    }

    private ProgramResult atHeir(String command) {
        return InProcessKvctl.kvctl(heir.clientAddress(), command.split(" "));
    }

    private static <T> T done(ThrowingSupplier<T> call) {
        return Eventually.get(() -> assertDoesNotThrow(call));
    }

    private static void assertRefused(Executable call, Reason... reasons) {
        Eventually.holds(() -> {
            KvException why = assertThrows(KvException.class, call);
            assertTrue(List.of(reasons).contains(why.reason()), why::toString);
        });
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void whatAClientHasKeptGoesOnRightlyOrIsRefusedByName(Way chosen) {
        way = chosen;
        start();
        long kept;
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            kept = client.put(KEY, KEPT).header().revision();
        }
        cut(kept);
        try (var old = LongTimeoutClient.of(cluster.endpoints());
                var fresh = LongTimeoutClient.of(heir.clientAddress());
                KvCache cache = old.cache(KEY, Duration.ofSeconds(5), 1 << 20)) {
            Session session = old.session();
            long lost = done(() -> session.put(KEY, LOST)).header().revision();
            Kv registered = old.exactlyOnce();
            done(() -> registered.put(LOST, LOST));
            done(() -> old.keyspace("carts").put(KEY, LOST));
            KeyContext context = done(() -> old.keyspace("carts").get(KEY)).header().context();
            Fence fence =
                    done(() -> old.locks().withTtl(Duration.ofMinutes(10)).lock(LOST)).fence();
            cluster.changeMembers("keyspace", "create", "late", "--group", "new");
            done(() -> old.keyspace("late").put(KEY, LOST));
            awaitValue(cache, LOST);

            beginNewHistory(kept);

            assertAll(
                    () -> checkSession(fresh.session(session.token())),
                    () -> checkContext(fresh.keyspace("carts"), context),
                    () -> checkWatch(fresh, lost),
                    () -> checkFence(fresh, fence),
                    () -> done(() -> registered.put(KEPT, KEPT)),
                    () -> awaitValue(cache, KEPT),
                    () -> checkRoute(old.keyspace("late")));
        }
        if (way == Way.SURVIVING_STANDBY) checkThatTheOldPrimaryIsFenced();
    }

    private static void awaitValue(KvCache cache, Bytes value) {
        Eventually.holds(() ->
                assertEquals(
                        Optional.of(value),
                        assertDoesNotThrow(() -> cache.get(KEY)).kv().map(KeyValue::value)));
    }

    private static void checkSession(Session session) {
        assertRefused(() -> session.get(KEY), Reason.OTHER_EPOCH, Reason.FOREIGN_TOKEN);
        assertRefused(() -> session.put(KEY, LOST), Reason.OTHER_EPOCH, Reason.FOREIGN_TOKEN);
    }

    /** Whether the old context is taken or not, it hides no later write. */
    private static void checkContext(KvClient carts, KeyContext context) {
        done(() -> carts.put(KEPT, KEPT));
        try {
            carts.put(KEY, LOST, context);
        } catch (KvException why) {
            assertEquals(Reason.INVALID, why.reason());
        }
        carts.put(KEY, KEPT, carts.get(KEY).header().context());
        assertEquals(KEPT, carts.get(KEY).kv().orElseThrow().value());
    }

    private void checkWatch(KvClient client, long lost) {
        assertRefused(
                () -> {
                    try (Watch watch = client.watch(WatchQuery.key(KEY).from(lost + 1))) {
                        var _ = watch.next();
                    }
                },
                Reason.COMPACTED,
                way == Way.SECOND_RESTORE ? Reason.FUTURE_REVISION : Reason.COMPACTED);
    }

    /** A second restore knows nothing of the first, so its revisions may be the lower ones. */
    private void checkFence(KvClient client, Fence lost) {
        try (HeldLock next = client.locks().lock(LOST)) {
            if (way != Way.SECOND_RESTORE)
                assertTrue(next.fence().createRevision() > lost.createRevision());
        }
        assertRefused(
                () -> client.with(client.options().withFence(lost)).put(KEY, LOST),
                Reason.FENCE_STALE);
    }

    private void checkRoute(KvClient late) {
        assertRefused(() -> late.get(KEY), Reason.KEYSPACE_NOT_FOUND);
        Eventually.changesMembers(() -> atHeir("keyspace create late --group new"));
        assertEquals(Optional.empty(), done(() -> late.get(KEY)).kv());
    }

    private void checkThatTheOldPrimaryIsFenced() {
        KvdNode primary = cluster.nodes().getFirst();
        cluster.start(primary);
        Eventually.refused(
                heir.id() + " went on as the sole survivor",
                () ->
                        InProcessKvctl.kvctl(
                                primary.clientAddress(), "get", "key", "--timeout", "2s"));
    }
}
