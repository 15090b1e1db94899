package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.v1.HoldHistoryRequest;
import io.quorate.v1.LoadingGrpc;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Keeps the revision of a save readable while its keyspace is compacted. Not thread-safe. */
final class HistoryHold implements AutoCloseable {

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

    void renewIfDue() {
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
