package io.quorate.api.etcd;

import com.google.protobuf.ByteString;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.state.table.HistoryHoldTable;
import io.quorate.etcd.Etcd;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpKeysResponse;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.HoldHistoryRequest;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.LoadingGrpc;
import io.quorate.wire.KeyspaceFile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Serves etcd's Snapshot call for a non-default keyspace. It streams the same file that {@code
 * kvctl keyspace save} writes, page by page, as fast as the client reads. Runs on the event loop.
 */
final class EtcdSnapshot {

    /** How often to renew the request that protects the snapshot's revision from compaction. */
    private static final long RENEWAL_NANOS = HistoryHoldTable.IDLE_NANOS_MAX / 10;

    private interface Step {
        void write() throws IOException;
    }

    private final EtcdCall call;
    private final ServerCallStreamObserver<Etcd.SnapshotResponse> responses;
    private final ByteString.Output unsent = ByteString.newOutput();
    private KeyspaceFile.Writer file;
    private long revision;
    private final long holdId = ThreadLocalRandom.current().nextLong();
    private long heldNanos;
    private CompletableFuture<Void> ready = new CompletableFuture<>();

    private EtcdSnapshot(EtcdCall call, ServerCallStreamObserver<Etcd.SnapshotResponse> responses) {
        this.call = call;
        this.responses = responses;
        responses.setOnReadyHandler(() -> ready.complete(null));
    }

    static void send(EtcdCall call, ServerCallStreamObserver<Etcd.SnapshotResponse> responses) {
        if (call.node().keyspace().isDefault())
            call.fail(responses, EtcdErrors.unimplemented("use kvctl snapshot save"));
        else
            call.whenDone(
                    new EtcdSnapshot(call, responses).run(), responses, responses::onCompleted);
    }

    private CompletableFuture<Void> run() {
        var describe = DescribeKeyspaceRequest.newBuilder().setName(call.node().keyspace().name());
        return call.ask(KeyspacesGrpc.getDescribeMethod(), describe.build())
                .thenCompose(this::begin)
                .thenRun(() -> send(() -> file.finish()));
    }

    private CompletableFuture<Void> begin(KeyspaceResponse described) {
        if (described.getKeyspace().hasLoading()) throw KeyspaceErrors.loading();
        call.onEnd(() -> {
            var _ =
                    call.detached()
                            .ask(
                                    LoadingGrpc.getHoldHistoryMethod(),
                                    holdRequest().setRelease(true).build());
        });
        return hold().thenCompose(_ -> page(ByteString.EMPTY))
                .thenCompose(first -> {
                    revision = first.getHeader().getRevision();
                    send(() ->
                            file =
                                    new KeyspaceFile.Writer(
                                            unsent, described.getKeyspace(), revision));
                    var all = new CompletableFuture<Void>();
                    return sendLeases().thenRun(() -> sendKeys(first, all)).thenCompose(_ -> all);
                });
    }

    /**
     * Protects the snapshot's revision from compaction, or renews that protection. Errors, such as
     * a full disk, are ignored. The snapshot then continues unprotected, and fails only if its
     * revision gets compacted.
     */
    private CompletableFuture<?> hold() {
        heldNanos = System.nanoTime();
        return call.ask(LoadingGrpc.getHoldHistoryMethod(), holdRequest().build())
                .handle((_, _) -> heldNanos);
    }

    private CompletableFuture<?> renewHoldIfDue() {
        return System.nanoTime() - heldNanos < RENEWAL_NANOS
                ? CompletableFuture.completedFuture(null)
                : hold();
    }

    private HoldHistoryRequest.Builder holdRequest() {
        return HoldHistoryRequest.newBuilder().setId(holdId);
    }

    /**
     * Sends the leases. They go before the keys, because a lease may expire while a slow client is
     * still reading keys.
     */
    private CompletableFuture<Void> sendLeases() {
        return call.ask(LoadingGrpc.getDumpLeasesMethod(), DumpLeasesRequest.getDefaultInstance())
                .thenAccept(dumped -> send(() -> file.leases(dumped.getLeasesList())));
    }

    private CompletableFuture<DumpKeysResponse> page(ByteString after) {
        return call.ask(
                LoadingGrpc.getDumpKeysMethod(),
                DumpKeysRequest.newBuilder().setRevision(revision).setAfter(after).build());
    }

    /**
     * Sends this page of keys and all following pages, and then completes {@code all}. This method
     * does not return a future of its own, because a chain of one future per page would keep the
     * earlier pages in memory.
     */
    private void sendKeys(DumpKeysResponse page, CompletableFuture<Void> all) {
        send(() -> file.keys(page.getKvsList()));
        if (!page.getMore()) {
            all.complete(null);
            return;
        }
        ByteString last = page.getKvsList().getLast().getKey();
        ready =
                responses.isReady()
                        ? CompletableFuture.completedFuture(null)
                        : new CompletableFuture<>();
        var _ =
                ready.thenCompose(_ -> renewHoldIfDue())
                        .thenCompose(_ -> page(last))
                        .thenAccept(next -> sendKeys(next, all))
                        .exceptionally(why -> {
                            all.completeExceptionally(why);
                            return null;
                        });
    }

    private void send(Step step) {
        try {
            step.write();
        } catch (IOException impossible) {
            throw new UncheckedIOException("memory does no I/O", impossible);
        }
        if (!call.hasEnded())
            responses.onNext(
                    Etcd.SnapshotResponse.newBuilder()
                            .setHeader(call.node().header(revision))
                            .setBlob(unsent.toByteString())
                            .build());
        unsent.reset();
    }
}
