package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.CallKind;
import io.quorate.v1.HoldHistoryRequest;
import io.quorate.v1.LoadingGrpc;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the revisions of a keyspace from now on readable while it is compacted. It ends after five
 * minutes without a renewal, or when the group has written 2 GiB. Not thread-safe.
 *
 * @see Keyspaces#holdHistory
 */
public final class HistoryHold implements AutoCloseable {

    /** A tenth of the time after which the cluster ends a hold. */
    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final KvClient client;
    private final long id = ThreadLocalRandom.current().nextLong();
    private final boolean isHeld;
    private long sentNanos;

    /** Holds the present revision. The client names the keyspace and its group. */
    HistoryHold(KvClient client) {
        this.client = client;
        isHeld = send(HoldHistoryRequest.newBuilder());
    }

    /** Whether the cluster has granted the hold. */
    public boolean isHeld() {
        return isHeld;
    }

    /**
     * Reads the next keys of a prefix at a held revision, which a range cannot once that is
     * compacted. Returns no keys after the last one.
     *
     * @param after the last key that was read; empty to begin
     * @throws KvException with {@code COMPACTED} if the revision is not held
     */
    public List<KeyValue> page(long revision, Bytes prefix, Bytes after) {
        ByteString start = prefix.byteString();
        ByteString last =
                after.isEmpty()
                        ? start.substring(0, Math.max(0, start.size() - 1))
                        : after.byteString();
        while (true) {
            renewIfDue();
            KeyspaceDump.Page page = new KeyspaceDump(client).page(revision, last);
            List<KeyValue> kvs =
                    page.kvs().stream()
                            .filter(kv -> kv.getKey().startsWith(start))
                            .map(Wire::keyValue)
                            .toList();
            if (!kvs.isEmpty() || !page.more()) return kvs;
            last = page.lastKey();
            if (Bytes.of(last).compareTo(prefix) > 0) return List.of();
        }
    }

    /** Renews the hold if the last renewal was long enough ago. Call it often. */
    public void renewIfDue() {
        if (isHeld && System.nanoTime() - sentNanos >= RENEWAL_NANOS)
            send(HoldHistoryRequest.newBuilder());
    }

    @Override
    public void close() {
        if (isHeld) send(HoldHistoryRequest.newBuilder().setRelease(true));
    }

    /**
     * Returns false if the cluster refuses, as an older one or one with a full disk does. The save
     * then goes on, and fails only if a compaction passes it.
     */
    private boolean send(HoldHistoryRequest.Builder request) {
        sentNanos = System.nanoTime();
        try {
            client.calls
                    .request(
                            CallKind.WRITE_ONCE,
                            LoadingGrpc.getHoldHistoryMethod(),
                            request.setContext(client.options().place()).setId(id).build(),
                            response -> Reply.of(response.getHeader(), response))
                    .await();
            return true;
        } catch (KvException refused) {
            return false;
        }
    }
}
