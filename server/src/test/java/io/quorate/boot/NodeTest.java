package io.quorate.boot;

import static io.quorate.boot.GrpcCalls.done;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.adapter.file.FsyncRecorder;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.etcd.Etcd;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.NewMember;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeOrder;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.quorate.wire.Address;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whole nodes in this process, as users run them. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated
final class NodeTest {

    private static final long TIMEOUT_SECONDS = 20;
    private static final int VALUE_BYTES = 700_000;

    /** The resources that connected clients use. */
    private static final List<String> GAUGES =
            List.of(
                    "calls",
                    "connections",
                    "request_bytes",
                    "answer_bytes",
                    "views",
                    "watches",
                    "reads_pending",
                    "session_reads_waiting",
                    "proposals_pending");

    @TempDir Path directory;
    private final BlockingQueue<Throwable> fatal = new LinkedBlockingQueue<>();
    private KvdConfig config;
    private Node node;
    private boolean isStopped;
    private ManagedChannel channel;

    private void start(String... others) throws StartupException {
        List<String> flags = NodeFlags.of(directory, others);
        config = NodeFlags.config(flags);
        node = Node.start(config, HostProcess.dedicated(fatal::add));
        String address = config.addresses().clientListen().toString();
        channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        if (!isStopped) node.close();
    }

    private HttpURLConnection page(String path) throws IOException {
        URI page = URI.create("http://" + config.addresses().httpListen() + path);
        return (HttpURLConnection) page.toURL().openConnection();
    }

    private void addLearner(String address) {
        var member = NewMember.newBuilder().setId("n4").setPeerAddress(address);
        var request = AddMembersRequest.newBuilder().setAsLearners(true).addMembers(member).build();
        ClusterGrpc.newBlockingStub(channel).addMembers(request);
    }

    private ServingStatus health() {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    /** Closes the connection, because a node serves only so many at a time. */
    private int statusOf(String path) throws IOException {
        HttpURLConnection page = page(path);
        try {
            return page.getResponseCode();
        } finally {
            page.disconnect();
        }
    }

    /** Leaves the processor to the node between two questions. */
    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }

    private void awaitReady() throws IOException {
        while (statusOf("/readyz") != HttpURLConnection.HTTP_OK) pause();
    }

    private void put(String key, int bytes) throws Exception {
        done(() ->
                KvGrpc.newBlockingV2Stub(channel)
                        .put(
                                PutRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8(key))
                                        .setValue(ByteString.copyFrom(new byte[bytes]))
                                        .build()));
    }

    @Test
    void aNodeWithoutAMajorityLivesAndIsNotReady() throws Exception {
        try (var n2 = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var n3 = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            start("127.0.0.1:" + n2.getLocalPort(), "127.0.0.1:" + n3.getLocalPort());
            while (statusOf("/livez") != HttpURLConnection.HTTP_OK) pause();
            assertEquals(HttpURLConnection.HTTP_UNAVAILABLE, statusOf("/readyz"));
            assertEquals(ServingStatus.NOT_SERVING, health());
        }
    }

    @Test
    void aSingleNodeServesAndSyncsWhatItAcknowledges() throws Exception {
        start();
        awaitReady();
        assertEquals(ServingStatus.SERVING, health());
        List<Path> forced = FsyncRecorder.during(() -> put("k", 1));
        Path journal = directory.toAbsolutePath().resolve("journal");
        assertTrue(forced.stream().anyMatch(file -> file.startsWith(journal)), forced::toString);
    }

    @Test
    void anAddressThatNobodyCanDialIsRefused() throws Exception {
        start();
        awaitReady();
        for (String address : List.of("kv_4:7201", "[::g]:7201", "::1:7201", "n4", "n4:0")) {
            var refusal = assertThrows(StatusRuntimeException.class, () -> addLearner(address));
            assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode(), address);
        }
        put("k", 1);
        assertEquals(List.of(), List.copyOf(fatal));
    }

    /** An interrupt closes the journal's file, and everything with it fails from then on. */
    @Test
    void aFailedDiskEndsTheNode() throws Exception {
        start();
        awaitReady();
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("journal"))
                .forEach(Thread::interrupt);
        KvGrpc.newStub(channel).put(PutRequest.getDefaultInstance(), new Reader<>());
        assertInstanceOf(IOException.class, fatal.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Test
    void aClientThatDisconnectsLeaksNothing() throws Exception {
        start();
        awaitReady();
        for (String key : List.of("a", "b", "c")) put(key, VALUE_BYTES);
        List<Reader<?, ?>> readers = openOneOfEach();
        for (Reader<?, ?> reader : readers.subList(0, 2)) reader.first.take();
        while (gauge("watches") < 2 || gauge("calls") < readers.size()) pause();
        channel.shutdownNow();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        for (String gauge : GAUGES) {
            while (gauge(gauge) != 0) assertTrue(System.nanoTime() < deadline, gauge);
        }
    }

    /** A range that is not read to its end keeps the node in its stop until the client leaves. */
    @Test
    void aNodeLivesAndIsNotReadyWhileItWaitsForItsLastCalls() throws Exception {
        start();
        awaitReady();
        for (String key : List.of("a", "b", "c")) put(key, VALUE_BYTES);
        openOneOfEach().getFirst().first.take();
        while (gauge("watches") < 2) pause();
        Duration timeout = Duration.ofSeconds(TIMEOUT_SECONDS);
        isStopped = true;
        Thread stopping = Thread.ofPlatform().start(() -> node.close(timeout, timeout));
        try {
            while (statusOf("/readyz") == HttpURLConnection.HTTP_OK) pause();
            while (statusOf("/livez") != HttpURLConnection.HTTP_OK) pause();
            assertTrue(gauge("calls") > 0);
        } finally {
            channel.shutdownNow();
            stopping.join();
        }
        Address http = config.addresses().httpListen();
        assertThrows(ConnectException.class, () -> new Socket(http.host(), http.port()).close());
        assertEquals(List.of(), List.copyOf(fatal));
    }

    /** After CANCELLED, etcd's Go client would give up a watch, and not resume it elsewhere. */
    @Test
    void aCallThatOutlastsAStopEndsAsAfterALostConnection() throws Exception {
        start();
        awaitReady();
        var watches = new Reader<Etcd.WatchRequest, Etcd.WatchResponse>();
        io.quorate.etcd.WatchGrpc.newStub(channel).watch(watches);
        while (gauge("calls") < 1) pause();
        isStopped = true;
        node.close(Duration.ofSeconds(TIMEOUT_SECONDS), Duration.ofMillis(200));
        assertEquals(Status.Code.UNAVAILABLE, watches.failure.get().getCode());
    }

    /** A range, a watch, a wait for a lock, and streams: nobody reads more than one response. */
    private List<Reader<?, ?>> openOneOfEach() throws Exception {
        for (long lease : List.of(1L, 2L)) {
            done(() ->
                    LeasesGrpc.newBlockingV2Stub(channel)
                            .grant(
                                    GrantLeaseRequest.newBuilder()
                                            .setLease(lease)
                                            .setTtlMs(60_000)
                                            .build()));
        }
        var lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("jobs"));
        assertTrue(
                done(() -> LocksGrpc.newBlockingV2Stub(channel).lock(lock.setLease(1).build()))
                        .getHeld());

        var sorted = RangeRequest.newBuilder().setOrder(RangeOrder.RANGE_ORDER_DESCENDING).build();
        var range = new Reader<RangeRequest, RangeResponse>();
        KvGrpc.newStub(channel).range(sorted, range);
        var watch = new Reader<WatchRequest, WatchResponse>();
        var all = WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        WatchGrpc.newStub(channel).watch(all, watch);
        var wait = new Reader<LockRequest, LockResponse>();
        LocksGrpc.newStub(channel).lock(lock.setLease(2).build(), wait);
        var leases = new Reader<KeepLeaseRequest, LeaseResponse>();
        LeasesGrpc.newStub(channel).keepAlive(leases);
        var pipeline = new Reader<PipelineRequest, PipelineResponse>();
        KvGrpc.newStub(channel).pipeline(pipeline);
        return List.of(range, watch, wait, leases, pipeline);
    }

    private long gauge(String name) throws IOException {
        String metrics =
                new String(
                        page("/metrics").getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher value =
                Pattern.compile("^quorate_server_" + name + "\\S* ([0-9.E]+)$", Pattern.MULTILINE)
                        .matcher(metrics);
        assertTrue(value.find(), name);
        return (long) Double.parseDouble(value.group(1));
    }

    /** Reads one response. */
    private static final class Reader<Q, A> implements ClientResponseObserver<Q, A> {

        private final BlockingQueue<Optional<A>> first = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> failure = new CompletableFuture<>();

        @Override
        public void beforeStart(ClientCallStreamObserver<Q> call) {
            call.disableAutoRequestWithInitial(1);
        }

        @Override
        public void onNext(A response) {
            first.add(Optional.of(response));
        }

        @Override
        public void onError(Throwable why) {
            first.add(Optional.empty());
            failure.complete(Status.fromThrowable(why));
        }

        @Override
        public void onCompleted() {}
    }
}
