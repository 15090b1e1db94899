package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.deploy.harness.Eventually;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdLock;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import io.quorate.wire.KeyspaceHeader;

import java.time.Duration;
import java.util.Iterator;
import java.util.UUID;
import java.util.concurrent.Future;

/**
 * A client of the placed keyspace that knows only one member. That member has no replica of the
 * keyspace, and so forwards the calls. For one thread.
 */
final class ForwardedClient implements AutoCloseable {

    /** Shorter than the 20 s after which pings end a call to a frozen member. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(18);

    /** Longer than any step. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final ManagedChannel connection;
    private final Channel channel;
    private final ByteString name = ByteString.copyFromUtf8("forwarded/" + UUID.randomUUID());

    ForwardedClient(OperatedMember member) {
        var headers = new Metadata();
        headers.put(KeyspaceHeader.KEY, KeyspaceKind.PLACED.keyspace());
        connection = PlainClient.connect(member.process().clientAddress());
        channel =
                ClientInterceptors.intercept(
                        connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Repeats a read until it is served. No attempt may stay without an answer. */
    void awaitRead() {
        var get = GetRequest.newBuilder().setKey(name).build();
        Eventually.holds(() -> {
            try {
                var _ = KvGrpc.newBlockingStub(channel).withDeadlineAfter(READ_TIMEOUT).get(get);
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED)
                    throw new IllegalStateException("a read waits for a frozen replica", failed);
                throw new AssertionError("a read is not served", failed);
            }
        });
    }

    /** One caller holds an etcd lock during a fault. A second one waits, and gets it afterwards. */
    void assertLockQueueOutlasts(Runnable fault) {
        ByteString held = Futures.getUnchecked(lock()).getKey();
        Future<EtcdLock.LockResponse> waiter = lock();
        Eventually.holds(() -> assertEquals(2, queue().getCount()));
        fault.run();
        assertFalse(waiter.isDone(), () -> "the lock's waiter no longer waits: " + waiter);
        var unlock = EtcdLock.UnlockRequest.newBuilder().setKey(held).build();
        var _ = LockGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE).unlock(unlock);
        assertEquals(Futures.getUnchecked(waiter).getKey(), queue().getKvs(0).getKey());
    }

    private Future<EtcdLock.LockResponse> lock() {
        var grant = Etcd.LeaseGrantRequest.newBuilder().setTTL(PATIENCE.toSeconds()).build();
        long lease =
                LeaseGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(PATIENCE)
                        .leaseGrant(grant)
                        .getID();
        return LockGrpc.newFutureStub(channel)
                .withDeadlineAfter(PATIENCE)
                .lock(EtcdLock.LockRequest.newBuilder().setName(name).setLease(lease).build());
    }

    private Etcd.RangeResponse queue() {
        ByteString end = name.concat(ByteString.copyFromUtf8("~"));
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PATIENCE)
                .range(Etcd.RangeRequest.newBuilder().setKey(name).setRangeEnd(end).build());
    }

    /** A watch that is open during the member's removal must end, while the member still runs. */
    void assertWatchEndsAt(Runnable removal) {
        Iterator<WatchResponse> watch =
                WatchGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(PATIENCE)
                        .watch(WatchRequest.newBuilder().setKey(name).build());
        var _ = watch.next();
        removal.run();
        var end = assertThrows(StatusRuntimeException.class, () -> watch.forEachRemaining(_ -> {}));
        assertNotEquals(Status.Code.DEADLINE_EXCEEDED, end.getStatus().getCode());
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
