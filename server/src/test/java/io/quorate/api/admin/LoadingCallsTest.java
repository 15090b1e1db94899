package io.quorate.api.admin;

import static io.quorate.boot.GrpcCalls.bytes;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.in;
import static io.quorate.boot.GrpcCalls.keyspace;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.refusal;
import static io.quorate.boot.GrpcCalls.with;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.TestNodes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Limits;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpKeysResponse;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KeyValue;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.LoadProgress;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.Replication;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.SavedLease;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The service Loading at a real node, whose stores are RocksDB. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class LoadingCallsTest {

    private static final long WIDE = Long.MAX_VALUE;
    private static final long BASE = 50;

    private TestNodes nodes;
    private Channel channel;
    private LoadingGrpc.LoadingBlockingV2Stub loading;

    @BeforeEach
    void startWithAnEmptyGroup(@TempDir Path directory) throws Exception {
        nodes = new TestNodes(directory, 1);
        start();
        var cluster = ClusterGrpc.newBlockingV2Stub(channel);
        Await.until(
                "the cluster can load",
                () ->
                        cluster.status(StatusRequest.getDefaultInstance()).getClusterVersion()
                                >= ClusterVersion.WITH_REVISION_MARKS);
        var create =
                CreateKeyspaceInNewGroupRequest.newBuilder()
                        .setKeyspace(keyspace("orders"))
                        .build();
        done(() -> KeyspacesGrpc.newBlockingV2Stub(channel).createInNewGroup(create));
    }

    private void start() throws Exception {
        nodes.start(1);
        nodes.awaitReady(1);
        channel = nodes.plain(nodes.clientPort(1));
        loading = LoadingGrpc.newBlockingV2Stub(channel);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static LoadRequest.Builder step() {
        return LoadRequest.newBuilder()
                .setContext(in("orders"))
                .setSource("etcd 1")
                .setBaseRevision(BASE);
    }

    private static LoadRequest.Builder begin() {
        return step().setBegin(LoadRequest.Begin.getDefaultInstance());
    }

    private int load(LoadRequest.Builder step) throws Exception {
        return done(() -> loading.load(step.build())).getDone();
    }

    private static KeyValue kv(String key, int valueBytes, long revision, long lease) {
        return KeyValue.newBuilder()
                .setKey(bytes(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .setCreateRevision(2)
                .setModRevision(revision)
                .setVersion(3)
                .setLease(lease)
                .build();
    }

    private List<KeyValue> dump(long revision) throws Exception {
        List<KeyValue> all = new ArrayList<>();
        var request = DumpKeysRequest.newBuilder().setContext(in("orders")).setRevision(revision);
        while (true) {
            DumpKeysResponse page = done(() -> loading.dumpKeys(request.build()));
            all.addAll(page.getKvsList());
            if (!page.getMore()) return all;
            request.setRevision(page.getHeader().getRevision()).setAfter(all.getLast().getKey());
        }
    }

    private Keyspace describe() throws Exception {
        var request = DescribeKeyspaceRequest.newBuilder().setName("orders").build();
        return done(() -> KeyspacesGrpc.newBlockingV2Stub(channel).describe(request)).getKeyspace();
    }

    private static WatchRequest watchFrom(long revision) {
        return WatchRequest.newBuilder()
                .setContext(in("orders"))
                .setKey(bytes("a"))
                .setFromRevision(revision)
                .build();
    }

    @Test
    void aLoadOutlivesARestartAndKeepsRevisionsAndLeases() throws Exception {
        done(() -> KvGrpc.newBlockingV2Stub(channel).get(get("orders", "a").build()));
        var early = WatchGrpc.newBlockingV2Stub(channel).watch(watchFrom(0));
        early.read();
        load(begin());
        assertEquals(ErrorReason.COMPACTED, reason(early::read));
        var keys =
                List.of(
                        kv("a", 1, 7, WIDE),
                        kv("b", Limits.VALUE_BYTES_MAX, 7, 0),
                        kv("c", 100_000, BASE, 0));
        for (int at = 0; at < keys.size(); )
            at +=
                    load(
                            step().setKeys(
                                            LoadRequest.Keys.newBuilder()
                                                    .addAllKvs(keys.subList(at, keys.size()))));
        assertEquals(keys, dump(0));
        var event = LoadRequest.Event.newBuilder().setKv(kv("a", 100_000, BASE + 2, WIDE));
        assertEquals(1, load(step().setEvents(LoadRequest.Events.newBuilder().addEvents(event))));

        nodes.stop(1);
        start();
        assertEquals(
                LoadProgress.newBuilder()
                        .setSource("etcd 1")
                        .setBaseRevision(BASE)
                        .setRevision(BASE + 2)
                        .build(),
                describe().getLoading());
        var kv = KvGrpc.newBlockingV2Stub(channel);
        Channel group = with(channel, "quorate-group", 2);
        var leases = LeasesGrpc.newBlockingV2Stub(group);
        var watches = WatchGrpc.newBlockingV2Stub(channel);
        for (GrpcCalls.Call<?> call :
                List.<GrpcCalls.Call<?>>of(
                        () -> kv.get(get("orders", "a").build()),
                        () -> kv.put(put("orders", "a").build()),
                        () -> watches.watch(watchFrom(0)).read(),
                        () -> watches.watch(watchFrom(BASE + 1)).read(),
                        () -> leases.list(ListLeasesRequest.getDefaultInstance())))
            assertEquals(ErrorReason.KEYSPACE_LOADING, reason(call));

        var lease =
                SavedLease.newBuilder().setId(WIDE).setTtlMs(600_000).setUser("anonymous").build();
        load(step().setLeases(LoadRequest.Leases.newBuilder().addLeases(lease)));
        for (int attempt = 0; attempt < 2; attempt++)
            load(step().setFinish(LoadRequest.Finish.newBuilder().setRevision(BASE + 3)));

        assertFalse(describe().hasLoading());
        assertEquals(keys, dump(BASE + 1));
        assertEquals(ErrorReason.COMPACTED, reason(() -> dump(BASE)));
        assertEquals(ErrorReason.COMPACTED, reason(() -> dump(BASE + 4)));
        assertEquals(ErrorReason.FUTURE_REVISION, reason(() -> dump(Long.MAX_VALUE)));
        var watch = watches.watch(watchFrom(BASE + 1));
        WatchResponse first = watch.read();
        if (first.getEventsCount() == 0) first = watch.read();
        assertEquals(event.getKv().toBuilder().setVersion(4).build(), first.getEvents(0).getKv());
        assertEquals(
                List.of(lease),
                loading.dumpLeases(DumpLeasesRequest.newBuilder().setContext(in("orders")).build())
                        .getLeasesList());

        KvGrpc.newBlockingV2Stub(group).put(put("orders", "d").setLease(WIDE).build());
        var locks = LocksGrpc.newBlockingV2Stub(group);
        var lock =
                LockRequest.newBuilder()
                        .setContext(in("orders"))
                        .setName(bytes("l"))
                        .setLease(WIDE);
        var unlock = UnlockRequest.newBuilder().setFence(locks.lock(lock.build()).getFence());
        assertTrue(locks.unlock(unlock.build()).getReleased());
        assertEquals(
                600_000,
                leases.keepOnce(KeepLeaseRequest.newBuilder().setLease(WIDE).build()).getLeftMs());
        assertEquals(
                2,
                leases.revoke(RevokeLeaseRequest.newBuilder().setLease(WIDE).build()).getDeleted());
    }

    /** The import of kvctl 0.4.0 refuses a keyspace whose revision is above etcd's. */
    @Test
    void anOldClientIsToldNoRevisionBeforeTheFirstWrite() throws Exception {
        var keyspaces = KeyspacesGrpc.newBlockingV2Stub(channel);
        var delete = DeleteKeyspaceRequest.newBuilder().setName("orders").build();
        done(() -> keyspaces.delete(delete));
        var create = CreateKeyspaceInNewGroupRequest.newBuilder().setKeyspace(keyspace("orders"));
        done(() -> keyspaces.createInNewGroup(create.build()));
        var old = KeyspacesGrpc.newBlockingV2Stub(with(channel, "quorate-redirect", "yes"));
        var describe = DescribeKeyspaceRequest.newBuilder().setName("orders").build();
        assertTrue(done(() -> keyspaces.describe(describe)).getHeader().getRevision() > 0);
        assertEquals(0, done(() -> old.describe(describe)).getHeader().getRevision());

        var written = done(() -> KvGrpc.newBlockingV2Stub(channel).put(put("orders", "k").build()));
        assertEquals(
                written.getHeader().getRevision(),
                done(() -> old.describe(describe)).getHeader().getRevision());
    }

    @Test
    void aRefusalNamesItsCause() throws Exception {
        done(() ->
                KeyspacesGrpc.newBlockingV2Stub(channel)
                        .create(keyspace("carts").setReplication(Replication.QUORUM).build()));
        load(begin());
        assertRefused("only a keyspace with a group of its own", begin().setContext(in("")));
        assertRefused("use a consensus keyspace", begin().setContext(in("carts")));
        assertRefused("does not exist", begin().setContext(in("none")));
        assertRefused("another source, 'etcd 1'", begin().setSource("file"));
        assertRefused("has no step", step());
        assertRefused("at most 2^60", begin().setBaseRevision(-1));
        assertRefused(
                "<= base revision",
                step().setKeys(LoadRequest.Keys.newBuilder().addKvs(kv("a", 1, BASE + 1, 0))));
    }

    private void assertRefused(String why, LoadRequest.Builder step) {
        String message = refusal(() -> load(step)).getMessage();
        assertTrue(message.contains(why), message);
    }
}
