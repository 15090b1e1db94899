package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Watches the key that holds a lock. If somebody deletes or overwrites the key, the lock is lost,
 * and its holder learns it at once. The watch ends with the key. Runs on the client's event loop.
 */
final class HeldPlace implements WatchCall.Sink {

    /** The pause after a watch that ended for another reason. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final KvClient client;
    private final Fence fence;
    private final KeptLease lease;
    private Optional<Routed<WatchCall>> watch = Optional.empty();
    private boolean isGone;

    private HeldPlace(KvClient client, Fence fence, KeptLease lease) {
        // The caller's client may read old data, but this must see the current state.
        this.client = client.with(client.options().withConsistency(Consistency.LINEARIZABLE));
        this.fence = fence;
        this.lease = lease;
    }

    /** Watches a place until it is gone. */
    static void watched(KvClient client, Fence fence, KeptLease lease) {
        var place = new HeldPlace(client, fence, lease);
        client.execute(() -> place.watchFrom(fence.createRevision() + 1));
    }

    private void watchFrom(long revision) {
        WatchQuery query = WatchQuery.key(fence.key()).from(revision);
        watch = Optional.of(client.watch(query, this));
    }

    @Override
    public void updated(WatchUpdate update) {
        for (KeyChange change : update.changes()) {
            if (change instanceof KeyChange.Put put) check(put.kv());
            else gone();
        }
    }

    @Override
    public boolean hasRoom() {
        return true;
    }

    private void check(KeyValue now) {
        boolean isPlace =
                now.createRevision() == fence.createRevision() && now.lease() == lease.id();
        if (!isPlace) gone();
    }

    private void gone() {
        if (isGone) return;
        isGone = true;
        watch.ifPresent(Routed::cancelFromOutside);
        lease.giveUp("the key that held the lock is gone");
    }

    /**
     * A watch may also end because of a compaction, or because the cluster is unreachable for a long time.
     */
    @Override
    public void ended(KvException why) {
        if (!isGone && !client.isClosed()) lookLater();
    }

    private void lookLater() {
        client.afterwards(PAUSE_NANOS, this::look);
    }

    private void look() {
        if (isGone || client.isClosed()) return;
        Waiting.then(
                client.found(fence.key()),
                (found, failure) -> {
                    if (failure == null) found(found);
                    else if (isKeyspaceGone(failure)) gone();
                    else if (lease.isCountedOn()) lookLater();
                });
    }

    private static boolean isKeyspaceGone(Throwable failure) {
        return failure instanceof KvException why && why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private void found(GetResult found) {
        found.kv().ifPresentOrElse(this::check, this::gone);
        if (!isGone) watchFrom(found.header().revision() + 1);
    }
}
