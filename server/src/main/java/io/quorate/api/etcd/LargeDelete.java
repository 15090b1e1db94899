package io.quorate.api.etcd;

import com.google.protobuf.ByteString;

import io.quorate.call.EtcdError;
import io.quorate.core.command.ClusterVersion;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeyRange;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Deletes a range that is too large for an ordinary delete. First tries a bulk delete, which is
 * also atomic but has higher size limits. If the range exceeds even those limits, or disk space is
 * short, deletes the range in parts, each with its own revision. Runs on the event loop.
 */
final class LargeDelete {

    private static final int PART_KEYS_MAX = 4_096;

    private final EtcdCall call;
    private final ByteString end;
    private final CompletableFuture<DeleteResponse> result = new CompletableFuture<>();
    private ByteString start;
    private int partKeys = PART_KEYS_MAX;
    private long deleted;

    private LargeDelete(EtcdCall call, KeyRange range) {
        this.call = call;
        this.start = range.getStart();
        this.end = range.getEnd();
    }

    static CompletableFuture<DeleteResponse> run(EtcdCall call, KeyRange range) {
        if (call.node().first().state.clusterVersion() < ClusterVersion.WITH_HIGHER_LIMITS)
            return inParts(call, range);
        var bulk = DeleteRequest.newBuilder().setRange(range).setBulk(true).build();
        return call.ask(KvGrpc.getDeleteMethod(), bulk)
                .exceptionallyCompose(why ->
                        EtcdErrors.has(why, ErrorReason.TOO_LARGE)
                                        || EtcdErrors.has(why, ErrorReason.NO_SPACE)
                                ? inParts(call, range)
                                : CompletableFuture.failedFuture(why));
    }

    private static CompletableFuture<DeleteResponse> inParts(EtcdCall call, KeyRange range) {
        var delete = new LargeDelete(call, range);
        delete.next();
        return delete.result;
    }

    private void next() {
        var keys =
                RangeRequest.newBuilder()
                        .setStart(start)
                        .setEnd(end)
                        .setLimit(partKeys + 1L)
                        .setContent(RangeContent.RANGE_CONTENT_KEYS);
        List<RangeResponse> pages = new ArrayList<>();
        // Read until the pages hold at least two keys in total. The last key read becomes the
        // exclusive end of the next delete, so a single key would leave nothing to delete.
        Predicate<RangeResponse> needsMore = page -> pages.add(page) && keysIn(pages) < 2;
        var _ =
                call.read(KvGrpc.getRangeMethod(), keys.build(), needsMore)
                        .thenCompose(_ -> delete(endOfPart(pages)))
                        .exceptionally(this::failed);
    }

    private static int keysIn(List<RangeResponse> pages) {
        return pages.stream().mapToInt(RangeResponse::getKvsCount).sum();
    }

    /**
     * Returns the exclusive end key for the next partial delete: normally the last key in {@code
     * pages}. Returns the end of the whole range instead if the pages hold all remaining keys, and
     * one delete can remove them all.
     */
    private ByteString endOfPart(List<RangeResponse> pages) {
        RangeResponse last = pages.getLast();
        return last.getLast() && keysIn(pages) <= partKeys
                ? end
                : last.getKvsList().getLast().getKey();
    }

    private CompletableFuture<Void> delete(ByteString until) {
        var part =
                DeleteRequest.newBuilder()
                        .setRange(KeyRange.newBuilder().setStart(start).setEnd(until));
        return call.ask(KvGrpc.getDeleteMethod(), part.build())
                .thenAccept(done -> {
                    deleted += done.getDeleted();
                    start = until;
                    partKeys = Math.min(PART_KEYS_MAX, partKeys + 1 + partKeys / 8);
                    if (until.equals(end))
                        result.complete(done.toBuilder().setDeleted(deleted).build());
                    else next();
                });
    }

    /**
     * Handles a failure while deleting one part of the range. If the part was too large, retries
     * with half as many keys. Otherwise the whole delete fails. If earlier parts are already
     * deleted, the client gets a timeout error, which means that the outcome is unknown.
     */
    private Void failed(Throwable why) {
        if (EtcdErrors.has(why, ErrorReason.TOO_LARGE) && partKeys > 1) {
            partKeys /= 2;
            next();
        } else {
            result.completeExceptionally(deleted == 0 ? why : EtcdError.TIMED_OUT.exception());
        }
        return null;
    }
}
