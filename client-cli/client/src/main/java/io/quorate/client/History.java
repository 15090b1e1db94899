package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.CompactRequest;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.SkipRevisionsRequest;

import java.util.concurrent.CompletableFuture;

/**
 * Compacts the history of the keys in the group of the client's keyspace. Thread-safe. Made by
 * {@link KvClient#history}.
 */
public final class History {

    private final KvClient client;

    History(KvClient client) {
        this.client = client;
    }

    /**
     * Removes the history before a revision, which becomes the oldest that reads and watches can
     * use. The members free the disk space gradually; {@link MemberStatus#removedRevision} shows
     * their progress.
     *
     * @param revision above that of the last compaction, and at most the newest
     * @throws KvException with {@code COMPACTED} if that history is already gone, and with {@code
     *     FUTURE_REVISION} if the revision does not exist yet
     */
    public CompactResult compact(long revision) {
        return compacted(revision).await();
    }

    /** Removes the history before a revision, as {@link #compact} does, without waiting. */
    public CompletableFuture<CompactResult> compactAsync(long revision) {
        return compacted(revision).userFuture();
    }

    /**
     * Raises the group's revision to at least the given one, and changes no key. Use it before
     * importing keys from another store, such as etcd. A watch or a read at a skipped revision
     * fails with {@code COMPACTED}, which makes clients that still hold that store's revisions
     * reload. The caller needs permission to write at least one key.
     *
     * @param revision 1 to 2^32
     * @return the group's newest revision
     * @throws KvException with {@code INVALID} if the revision is out of range, or the cluster
     *     version is below 9
     */
    public long skipTo(long revision) {
        var request = SkipRevisionsRequest.newBuilder().setRevision(revision).build();
        var method = HistoryGrpc.getSkipRevisionsMethod();
        return client.calls
                .request(RoutingMode.CONFIRMED, CallKind.WRITE, method, request, Wire::skipped)
                .await()
                .header()
                .revision();
    }

    private PreparedCall<CompactResult> compacted(long revision) {
        var request =
                CompactRequest.newBuilder().setRevision(revision).setKnowsPartitions(true).build();
        var method = HistoryGrpc.getCompactMethod();
        return client.calls.request(
                RoutingMode.CONFIRMED, CallKind.WRITE, method, request, Wire::compacted);
    }
}
