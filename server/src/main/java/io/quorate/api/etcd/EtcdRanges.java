package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Status;
import io.quorate.call.EtcdError;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.Mvcc;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RequestContext;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves etcd's range reads. Quorate reads a large range in pages, but etcd's API returns it in one
 * response, so all pages are first collected in memory. Reads that need several pages run one at a
 * time. Otherwise their partial results could fill the memory, and no read could finish. Runs on
 * the event loop.
 */
final class EtcdRanges {

    /** The heap bytes that each key-value pair in a response needs beyond its serialized size. */
    private static final int KEY_OVERHEAD_BYTES = 40;

    /**
     * Key-value pairs below this size count as small. If a page's pairs are small on average, a
     * multi-page read keeps that page and all later pages in serialized form. This saves much heap
     * for small pairs, but almost none for larger pairs.
     */
    private static final long SMALL_KEY_BYTES = 4 << 10;

    private final ListTurns turns = new ListTurns();

    CompletableFuture<Etcd.RangeResponse> range(EtcdCall call, RangeQuery query) {
        // As in etcd, the response header carries the newest revision, even for a read at a past
        // revision. So a linearizable read of the past must first catch up with the leader.
        CompletableFuture<Void> current =
                query.isOfPast() && !query.request().getSerializable()
                        ? call.waits().caughtUp()
                        : completedFuture(null);
        return current.thenCompose(_ -> readUncompacted(call, query, System.nanoTime()))
                .thenApply(response -> {
                    long revision =
                            query.isOfPast()
                                    ? call.node().revision()
                                    : response.getHeader().getRevision();
                    return response.setHeader(call.node().header(revision)).build();
                });
    }

    /**
     * Reads a range, and retries if a compaction interferes. A read can take two requests at the
     * same revision: one for the keys, and one for their total count. If that revision is compacted
     * between the two, the read starts over at the newest revision. A read of a past revision that
     * the client chose is not retried.
     */
    private CompletableFuture<Etcd.RangeResponse.Builder> readUncompacted(
            EtcdCall call, RangeQuery query, long startNanos) {
        return read(call, query)
                .exceptionallyCompose(why ->
                        !query.isOfPast()
                                        && EtcdErrors.has(why, ErrorReason.COMPACTED)
                                        && call.mayRetry(startNanos)
                                ? readUncompacted(call, query, startNanos)
                                : CompletableFuture.failedFuture(why));
    }

    private CompletableFuture<Etcd.RangeResponse.Builder> read(EtcdCall call, RangeQuery query) {
        if (query.isGet())
            return call.ask(KvGrpc.getGetMethod(), query.get())
                    .thenApply(found -> query.toEtcd(call, found));
        if (query.showsNoKeys())
            return count(call, query, query.context(), Etcd.RangeResponse.newBuilder());
        var pages = new Pages(call, query);
        var response = pages.gather().thenCompose(_ -> counted(call, query, pages));
        return response.thenCompose(whole ->
                        pages.isLarge() ? pages.awaitRoom().thenApply(_ -> whole) : response)
                .whenComplete((_, _) -> pages.endTurn());
    }

    /**
     * Completes {@code room} once there is memory for a response of this size, in either {@code
     * node} or {@code share}.
     *
     * <p>This method is static so that its callback does not keep the collected pages in memory
     * after the call has ended.
     *
     * @param node the node's memory budget for responses that clients have not read yet
     * @param share the part of that budget that is guaranteed to the keyspace
     */
    private static void completeWithRoom(
            ResponseBudget node, ResponseBudget share, long bytes, CompletableFuture<Void> room) {
        if (room.isDone() || node.hasCapacity() || share.hasCapacityFor(bytes)) room.complete(null);
        else node.whenAvailable(() -> completeWithRoom(node, share, bytes, room));
    }

    private static CompletableFuture<Etcd.RangeResponse.Builder> counted(
            EtcdCall call, RangeQuery query, Pages pages) {
        Etcd.RangeResponse.Builder response = pages.response();
        if (!response.getMore() && !query.isFiltered())
            return completedFuture(response.setCount(pages.keys));
        return count(call, query, RangeQuery.at(response.getHeader().getRevision()), response);
    }

    private static CompletableFuture<Etcd.RangeResponse.Builder> count(
            EtcdCall call,
            RangeQuery query,
            RequestContext context,
            Etcd.RangeResponse.Builder response) {
        return call.ask(KvGrpc.getRangeMethod(), RangeQuery.alone(query.count(), context))
                .thenApply(counted -> {
                    response.getHeaderBuilder().setRevision(counted.getHeader().getRevision());
                    return response.setCount(counted.getCount());
                });
    }

    /** Collects the pages of one range read into a single response. */
    private final class Pages {

        private final EtcdCall call;
        private final RangeQuery query;
        private final Etcd.RangeResponse.Builder response = Etcd.RangeResponse.newBuilder();

        /**
         * The small key-value pairs of a large range, kept serialized. As objects they would take
         * four times the heap.
         */
        private final UnknownFieldSet.Field.Builder encoded = UnknownFieldSet.Field.newBuilder();

        /** This read's entry in the queue of multi-page reads; empty for a single page. */
        private Optional<ListTurns.Turn> turn = Optional.empty();

        /**
         * What this read is waiting for, or last waited for: the end of earlier multi-page reads,
         * or free memory for the response. The future fails if the call ends.
         */
        private CompletableFuture<Void> awaited = completedFuture(null);

        /**
         * Whether this read had to queue behind another multi-page read. A queued read discards the
         * page it has already fetched, and starts over when its turn comes.
         */
        private boolean isQueued;

        private long keys;
        private long bytes;
        private boolean hasEncoded;

        Pages(EtcdCall call, RangeQuery query) {
            this.call = call;
            this.query = query;
        }

        boolean isLarge() {
            return turn.isPresent();
        }

        /**
         * Queues this read behind other multi-page reads. Returns whether it may continue at once.
         */
        private boolean takeTurn() {
            turn = Optional.of(turns.add(call.node().keyspace().id(), call.meter().responses()));
            call.onEnd(() -> awaited.completeExceptionally(Status.CANCELLED.asRuntimeException()));
            // Once this read reaches the front of the queue, exempt it from its keyspace's limit on
            // memory for responses. Multi-page reads run one at a time, so if this read paused at
            // that limit, it would block the multi-page reads of all other keyspaces.
            awaited = turn.get().begun.thenRun(() -> call.meter().setAdmitted(true));
            isQueued = !awaited.isDone();
            return !isQueued;
        }

        /**
         * Completes when there is memory for the response. The memory can come from the node's
         * shared budget for responses that clients have not read yet, or from the keyspace's
         * guaranteed share.
         */
        CompletableFuture<Void> awaitRoom() {
            awaited = new CompletableFuture<>();
            if (call.hasEnded()) awaited.complete(null);
            completeWithRoom(call.node().responses(), call.meter().responses(), bytes, awaited);
            return awaited;
        }

        /**
         * Lets the next multi-page read start. This is deferred to a later event loop task, so that
         * this read's response already counts against the memory limit when the next read starts.
         */
        void endTurn() {
            if (turn.isEmpty()) return;
            call.node()
                    .loop()
                    .execute(() -> {
                        call.meter().setAdmitted(false);
                        turn.orElseThrow().end();
                    });
        }

        /**
         * Builds the response. Key-value pairs that are already serialized are attached as an
         * unknown protobuf field with the same field number as {@code kvs}. The client therefore
         * decodes them as further elements of {@code kvs}, after the pairs that were added as
         * objects.
         */
        Etcd.RangeResponse.Builder response() {
            if (!hasEncoded) return response;
            return response.setUnknownFields(
                    UnknownFieldSet.newBuilder()
                            .addField(Etcd.RangeResponse.KVS_FIELD_NUMBER, encoded.build())
                            .build());
        }

        private void addEncoded(List<Mvcc.KeyValue> kvs) {
            byte[] all = new byte[kvs.stream().mapToInt(Mvcc.KeyValue::getSerializedSize).sum()];
            var to = CodedOutputStream.newInstance(all);
            try {
                for (Mvcc.KeyValue kv : kvs) {
                    int at = to.getTotalBytesWritten();
                    kv.writeTo(to);
                    encoded.addLengthDelimited(
                            UnsafeByteOperations.unsafeWrap(all, at, kv.getSerializedSize()));
                }
            } catch (IOException impossible) {
                throw new UncheckedIOException("memory does no I/O", impossible);
            }
        }

        /**
         * Reads all pages. Multi-page reads run one at a time, so this read sometimes has to wait
         * for others. After such a wait, the read starts over from the first page.
         */
        CompletableFuture<Void> gather() {
            return readPages()
                    .thenCompose(_ ->
                            isQueued
                                    ? awaited.thenCompose(_ -> readPages())
                                    : completedFuture(null));
        }

        private CompletableFuture<Void> readPages() {
            return call.read(
                    KvGrpc.getRangeMethod(),
                    RangeQuery.alone(query.read(), query.context()),
                    this::add);
        }

        /**
         * Adds a page to the response, and returns whether to read the next page.
         *
         * <p>If the range is too large for memory, a request with a key limit gets a shorter result
         * with the {@code more} flag set. A request without a limit fails, because Kubernetes
         * ignores that flag on such requests, and would take the partial result as complete.
         */
        private boolean add(RangeResponse page) {
            boolean isComplete = page.getLast();
            if (!isComplete && !isLarge() && !takeTurn()) return false;
            response.getHeaderBuilder().setRevision(page.getHeader().getRevision());
            response.setMore(page.getMore() || !isComplete);
            keys += page.getKvsCount();
            boolean hasSmallKeys = page.getSerializedSize() < page.getKvsCount() * SMALL_KEY_BYTES;
            hasEncoded |= isLarge() && hasSmallKeys;
            if (hasEncoded) addEncoded(EtcdKeys.toEtcd(page.getKvsList()));
            else response.addAllKvs(EtcdKeys.toEtcd(page.getKvsList()));
            bytes += page.getSerializedSize() + (long) KEY_OVERHEAD_BYTES * page.getKvsCount();
            long budget = call.node().responses().bytesMax();
            if (isComplete) return true;
            if (query.isLimited()) return bytes < budget / 3;
            if (bytes > budget / 2) throw EtcdError.TOO_LARGE.exception();
            return true;
        }
    }
}
