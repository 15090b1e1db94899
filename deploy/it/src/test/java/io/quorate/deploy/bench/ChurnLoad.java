package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.deploy.harness.Polling;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.wire.KeyspaceHeader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;

/**
 * The steps of Kubernetes' kind of load in one keyspace, in which leases, watches and connections
 * come and go. The amount of live data stays the same. Each step goes to a random member. Like
 * Kubernetes, the load goes on after a failed call. Thread-safe.
 */
final class ChurnLoad implements AutoCloseable {

    private static final int OBJECTS = 2_000;

    /** One of this many objects is large. */
    private static final int LARGE_ONE_IN = 20;

    private static final int LARGE_BYTES = 64 << 10;
    private static final int LEASE_SECONDS = 3;
    private static final int PAGE_KEYS = 100;
    private static final Duration WATCH_TIME = Duration.ofSeconds(3);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final String PREFIX = "/registry/";
    private static final ByteString PREFIX_END = ByteString.copyFromUtf8("/registry0");

    private final List<String> endpoints;
    private final List<ManagedChannel> members;
    private final Metadata headers = new Metadata();
    private final IntFunction<ByteString> small = EtcdTarget.values(Load.OBJECT_BYTES);
    private final IntFunction<ByteString> large = EtcdTarget.values(LARGE_BYTES);
    private final LongAdder updates = new LongAdder();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();

    /** The mod revision of each object, as last seen. A stale one only makes a compare fail. */
    private final AtomicLongArray revisions = new AtomicLongArray(OBJECTS);

    /** The revision that the next compaction keeps. */
    private volatile long nextCompaction;

    ChurnLoad(List<String> endpoints, String keyspace) {
        this.endpoints = endpoints;
        this.members = endpoints.stream().map(ChurnLoad::connect).toList();
        headers.put(KeyspaceHeader.KEY, keyspace);
    }

    private static ManagedChannel connect(String endpoint) {
        return NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Runs a step, and counts it if one of its calls fails. */
    void attempt(Runnable step) {
        try {
            step.run();
        } catch (StatusRuntimeException failed) {
            failures.merge(failed.getMessage(), 1L, Long::sum);
            Polling.sleep(Duration.ofMillis(100));
        }
    }

    /** Updates a random object. If its revision is not the known one, only learns that. */
    void update() {
        int object = ThreadLocalRandom.current().nextInt(OBJECTS);
        int version = ThreadLocalRandom.current().nextInt(OBJECTS);
        ByteString value = (object % LARGE_ONE_IN == 0 ? large : small).apply(version);
        Etcd.TxnResponse response =
                kv(anyOf(members))
                        .txn(EtcdWorkloads.update(PREFIX + object, revisions.get(object), value));
        if (response.getSucceeded()) {
            revisions.set(object, response.getHeader().getRevision());
            updates.increment();
        } else {
            Etcd.RangeResponse found = response.getResponses(0).getResponseRange();
            Scenario.check(found.getKvsCount() == 1, "the object " + object + " is lost");
            revisions.set(object, found.getKvs(0).getModRevision());
        }
    }

    /** Puts a key with a new lease. Half of the leases are revoked, and the others expire. */
    void register() {
        var leases =
                LeaseGrpc.newBlockingStub(inKeyspace(anyOf(members)))
                        .withDeadlineAfter(CALL_TIMEOUT);
        long lease =
                leases.leaseGrant(Etcd.LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                        .getID();
        var put = EtcdTarget.putRequest("/events/" + lease, small.apply(0)).toBuilder();
        var _ = kv(anyOf(members)).put(put.setLease(lease).build());
        if (ThreadLocalRandom.current().nextBoolean()) return;
        var _ = leases.leaseRevoke(Etcd.LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    /** Connects, lists a page, watches from its revision for a moment, and disconnects. */
    void listAndWatch() {
        ManagedChannel connection = connect(anyOf(endpoints));
        try {
            var page = EtcdTarget.range(PREFIX).setRangeEnd(PREFIX_END).setLimit(PAGE_KEYS);
            watch(connection, kv(connection).range(page.build()).getHeader().getRevision());
        } catch (StatusException ended) {
            if (ended.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED)
                throw ended.getStatus().asRuntimeException();
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted", stopped);
        } finally {
            connection.shutdownNow();
        }
    }

    /** Reads events until the call's deadline. Each must follow the one before it. */
    private void watch(Channel connection, long after)
            throws InterruptedException, StatusException {
        var create =
                Etcd.WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(PREFIX))
                        .setRangeEnd(PREFIX_END)
                        .setStartRevision(after + 1)
                        .setPrevKv(true);
        var stream =
                WatchGrpc.newBlockingV2Stub(inKeyspace(connection))
                        .withDeadlineAfter(WATCH_TIME)
                        .watch();
        var _ = stream.write(Etcd.WatchRequest.newBuilder().setCreateRequest(create).build());
        long last = after;
        for (var response = stream.read(); response != null; response = stream.read()) {
            for (var event : response.getEventsList()) {
                long revision = event.getKv().getModRevision();
                Scenario.check(revision > last, "the event " + revision + " came after " + last);
                last = revision;
            }
        }
    }

    /** Compacts to the revision that the last call saw, as Kubernetes' compactor does. */
    void compactOlder() {
        long revision = nextCompaction;
        nextCompaction = revision();
        if (revision != 0) compact(revision);
    }

    /** Waits until all leases have expired, and then removes all old revisions. */
    void compactAll() {
        var events = EtcdTarget.range("/events/").setRangeEnd(ByteString.copyFromUtf8("/events0"));
        Polling.await(
                "the leases have expired",
                () -> kv(anyOf(members)).range(events.setCountOnly(true).build()).getCount() == 0);
        nextCompaction = 0;
        compact(revision());
    }

    private long revision() {
        return kv(anyOf(members)).range(EtcdTarget.range("/").build()).getHeader().getRevision();
    }

    private void compact(long revision) {
        var _ =
                kv(anyOf(members))
                        .compact(Etcd.CompactionRequest.newBuilder().setRevision(revision).build());
    }

    long updates() {
        return updates.sum();
    }

    /** How many steps have failed, by their errors. */
    Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }

    private KVGrpc.KVBlockingStub kv(Channel member) {
        return KVGrpc.newBlockingStub(inKeyspace(member)).withDeadlineAfter(CALL_TIMEOUT);
    }

    private Channel inKeyspace(Channel member) {
        return ClientInterceptors.intercept(
                member, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static <T> T anyOf(List<T> all) {
        return all.get(ThreadLocalRandom.current().nextInt(all.size()));
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
    }
}
