package io.quorate.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.boot.TestNodes;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.storage.RosterFile;
import io.quorate.call.GrpcErrors;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.StatusRequest;
import io.quorate.wire.GroupHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The calls of a client to a node with several groups, as they are on the wire. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class GroupCallsTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private TestNodes nodes;
    private ManagedChannel channel;

    @BeforeEach
    void startWithASecondGroup(@TempDir Path directory) throws IOException, StartupException {
        nodes = new TestNodes(directory, 1);
        start();
        var cluster = ClusterGrpc.newBlockingStub(channel);
        while (cluster.status(StatusRequest.getDefaultInstance()).getClusterVersion()
                < ClusterVersion.WITH_GROUPS) pause();
        assertEquals(2, create("orders", "").getGroup());
    }

    private void start() throws StartupException {
        nodes.start(1);
        channel = nodes.plain(nodes.clientPort(1));
    }

    private Path dataDir() {
        return nodes.config(1).node().dataDir();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aCallForGroupOneLearnsTheRoute() {
        ErrorDetail refusal = refusal(() -> put(1, to("orders")));
        assertEquals(ErrorReason.UNSUPPORTED, refusal.getReason());
        assertEquals(OperationOutcome.NOT_DONE, refusal.getOutcome());
        assertEquals(2, refusal.getRoute().getGroup());
        assertEquals(refusal, refusal(() -> get(1, "orders")));

        ResponseHeader written = put(2, to("orders"));
        assertEquals(2, written.getGroup());
        assertEquals(1, written.getRevision());
        var list =
                once(() ->
                        KeyspacesGrpc.newBlockingStub(channel)
                                .list(ListKeyspacesRequest.getDefaultInstance()));
        assertEquals(1, list.getKeyspaces(1).getKeys());
    }

    @Test
    void nothingReachesFromOneGroupIntoAnother() {
        var grant = GrantLeaseRequest.newBuilder().setTtlMs(600_000).build();
        for (int i = 0; i < 20; i++) once(() -> LeasesGrpc.newBlockingStub(in("2")).grant(grant));
        long lease = LeasesGrpc.newBlockingStub(channel).grant(grant).getLease();
        assertRefused(ErrorReason.LEASE_NOT_FOUND, () -> put(2, to("orders").setLease(lease)));
        assertRefused(ErrorReason.UNSUPPORTED, () -> put(2, fenced("orders", "default")));
        assertRefused(ErrorReason.UNSUPPORTED, () -> put(1, fenced("default", "orders")));
        assertRefused(ErrorReason.KEYSPACE_NOT_FOUND, () -> put(2, to("default")));
        assertRefused(
                ErrorReason.UNSUPPORTED,
                () -> KeyspacesGrpc.newBlockingStub(in("2")).create(named("more")));
        assertRefused(
                ErrorReason.UNSUPPORTED,
                () ->
                        ClusterGrpc.newBlockingStub(in("2"))
                                .removeMembers(
                                        RemoveMembersRequest.newBuilder().addIds("n1").build()));
        assertEquals(0, get(2, "orders").getHeader().getRevision());
    }

    @Test
    void badNamesOfGroupsAndEnginesAreRefused() {
        for (String group : List.of("0", "-1", "", "two", "2147483648")) {
            assertRefused(
                    ErrorReason.INVALID,
                    () -> KvGrpc.newBlockingStub(in(group)).put(to("orders").build()));
        }
        assertRefused(
                ErrorReason.NO_LEADER,
                () -> KvGrpc.newBlockingStub(in("3")).put(to("orders").build()));
        assertRefused(ErrorReason.INVALID, () -> create("more", "zab"));
        assertRefused(ErrorReason.INVALID, () -> create("No Name", ""));
        assertRefused(ErrorReason.KEYSPACE_EXISTS, () -> create("orders", ""));
    }

    @Test
    void aRefusalNamesTheGroupThatHasNoLeaderAndOthersGoOn() {
        var third = KvGrpc.newBlockingStub(in("3"));
        var why = assertThrows(StatusRuntimeException.class, () -> third.put(to("more").build()));
        assertTrue(why.getMessage().contains("no leader of group 3"), why::getMessage);
        assertEquals(2, put(2, to("orders")).getGroup());
    }

    @Test
    void aGroupThatCannotOpenKeepsNoLaterOneFromOpening() throws Exception {
        put(2, to("orders"));
        Path error = Files.createFile(RosterFile.statePath(dataDir(), new GroupId(3)));
        var more = CreateKeyspaceInNewGroupRequest.newBuilder().setKeyspace(named("more")).build();
        var _ = KeyspacesGrpc.newFutureStub(channel).createInNewGroup(more);
        awaitKeyspaces(3);
        assertEquals(4, create("last", "").getGroup());
        assertEquals(4, put(4, to("last")).getGroup());
        Files.delete(error);
        assertEquals(3, put(3, to("more")).getGroup());
    }

    private void awaitKeyspaces(int count) {
        var keyspaces = KeyspacesGrpc.newBlockingStub(channel);
        while (keyspaces.list(ListKeyspacesRequest.getDefaultInstance()).getKeyspacesCount()
                < count) pause();
    }

    @Test
    void aHundredGroupsFitAndTheNextIsRefused() {
        for (int i = 1; i < 100; i++) create("more-" + i, "");
        assertRefused(ErrorReason.KEYSPACE_FULL, () -> create("last", ""));
        assertEquals(101, put(101, to("more-99")).getGroup());
    }

    @Test
    void anIdleStreamOfRenewalsEndsWithItsGroup() throws Exception {
        deleteAndAwaitTheEndOfAStream();
    }

    @Test
    void aGroupEndsAndKeepsItsFilesWhileTheRosterCannotBeStored() throws Exception {
        put(2, to("orders"));
        Path state = RosterFile.statePath(dataDir(), new GroupId(2));
        Path error = Files.createDirectory(dataDir().resolve(RosterFile.FILE + ".new"));
        deleteAndAwaitTheEndOfAStream();
        assertTrue(Files.exists(state));
        Files.delete(error);
        while (Files.exists(state)) pause();
    }

    private void deleteAndAwaitTheEndOfAStream() throws Exception {
        var grant = GrantLeaseRequest.newBuilder().setTtlMs(600_000).build();
        long lease = once(() -> LeasesGrpc.newBlockingStub(in("2")).grant(grant)).getLease();
        var renewals = LeasesGrpc.newBlockingV2Stub(in("2")).keepAlive();
        renewals.write(KeepLeaseRequest.newBuilder().setLease(lease).build());
        assertEquals(lease, renewals.read().getLease());
        KeyspacesGrpc.newBlockingStub(in("2"))
                .delete(DeleteKeyspaceRequest.newBuilder().setName("orders").build());
        assertThrows(StatusException.class, renewals::read);
    }

    @Test
    void aGroupEndsWithItsKeyspaceAndTheNextOneOutlivesARestart() throws Exception {
        put(2, to("orders"));
        KeyspacesGrpc.newBlockingStub(in("2"))
                .delete(DeleteKeyspaceRequest.newBuilder().setName("orders").build());
        while (Files.exists(RosterFile.statePath(dataDir(), new GroupId(2)))) {
            assertRefused(ErrorReason.KEYSPACE_NOT_FOUND, () -> get(2, "orders"));
        }
        assertEquals(3, create("orders", "raft").getGroup());
        assertFalse(get(3, "orders").hasKv());
        put(3, to("orders"));
        stop();
        start();
        assertTrue(get(3, "orders").hasKv());
        assertRefused(ErrorReason.KEYSPACE_NOT_FOUND, () -> get(2, "orders"));

        stop();
        Files.delete(dataDir().resolve(RosterFile.FILE));
        assertTrue(
                assertThrows(StartupException.class, this::start)
                        .getMessage()
                        .contains("'roster'"));
    }

    private Channel in(String group) {
        var headers = new Metadata();
        headers.put(GroupHeader.KEY, group);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static CreateKeyspaceRequest named(String name) {
        return CreateKeyspaceRequest.newBuilder().setName(name).build();
    }

    private Keyspace create(String name, String engine) {
        var request =
                CreateKeyspaceInNewGroupRequest.newBuilder()
                        .setKeyspace(named(name))
                        .setEngine(engine)
                        .build();
        return once(() -> KeyspacesGrpc.newBlockingStub(channel).createInNewGroup(request))
                .getKeyspace();
    }

    private static PutRequest.Builder to(String keyspace) {
        return PutRequest.newBuilder()
                .setContext(RequestContext.newBuilder().setKeyspace(keyspace))
                .setKey(KEY);
    }

    private static PutRequest.Builder fenced(String keyspace, String ofLock) {
        PutRequest.Builder put = to(keyspace);
        put.getContextBuilder()
                .getFenceBuilder()
                .setKeyspace(ofLock)
                .setKey(KEY)
                .setCreateRevision(1);
        return put;
    }

    private ResponseHeader put(int group, PutRequest.Builder put) {
        return once(() -> KvGrpc.newBlockingStub(in("" + group)).put(put.build())).getHeader();
    }

    private GetResponse get(int group, String keyspace) {
        var get = GetRequest.newBuilder().setContext(to(keyspace).getContext()).setKey(KEY).build();
        return once(() -> KvGrpc.newBlockingStub(in("" + group)).get(get));
    }

    /** Repeats a call while its group is not there to take it. */
    private static <T> T once(Supplier<T> call) {
        while (true) {
            try {
                return call.get();
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() != Status.Code.UNAVAILABLE) throw refused;
                pause();
            }
        }
    }

    /** Leaves the processor to the node between two questions. */
    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }

    private static ErrorDetail refusal(Executable call) {
        return GrpcErrors.detail(assertThrows(StatusRuntimeException.class, call));
    }

    private static void assertRefused(ErrorReason reason, Executable call) {
        assertEquals(reason, refusal(call).getReason());
    }
}
