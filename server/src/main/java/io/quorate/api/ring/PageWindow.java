package io.quorate.api.ring;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Limits the total bytes of the pages being fetched for one quorum keyspace's range reads. At the
 * limit, further reads wait instead of being refused. A page's size is not known in advance, so it
 * is estimated from the previous page. Used on the event loop.
 */
final class PageWindow {

    /**
     * The limit on the estimated total size of the pages being fetched. At the limit, further page
     * reads wait. The estimate counts each page once, but several replicas can each send a copy. To
     * allow for three copies, keep this below a third of the node's memory limit for requests.
     */
    static final long BYTES_MAX = 12 << 20;

    /** The lowest size estimate for a page. It limits how many pages can be fetched at once. */
    static final long PAGE_BYTES_MIN = 64 << 10;

    private record Waiting(long lastPageBytes, Consumer<Runnable> read) {}

    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long expectedBytes;
    private long latestPageBytes = 1 << 20;
    private boolean isAdmitting;

    /**
     * Queues a page read, which starts once the estimated bytes in flight are below the limit.
     *
     * @param lastPageBytes the size of the same range's previous page; 0 for the range's first page
     * @param read starts the read. It is passed a callback to run once, when the read ends
     */
    void submit(long lastPageBytes, Consumer<Runnable> read) {
        waiting.add(new Waiting(lastPageBytes, read));
        admit();
    }

    /**
     * Records the size of the latest fetched page. The next page of every range read is assumed to
     * be at least this large.
     */
    void onPage(long pageBytes) {
        latestPageBytes = pageBytes;
    }

    /**
     * Starts queued page reads until the estimated bytes in flight reach {@link #BYTES_MAX}. A read
     * that ends immediately calls this method again from inside the loop. That nested call does
     * nothing, and the outer loop continues.
     */
    private void admit() {
        if (isAdmitting) return;
        isAdmitting = true;
        while (!waiting.isEmpty() && expectedBytes < BYTES_MAX) {
            Waiting next = waiting.remove();
            long bytes = Math.max(PAGE_BYTES_MIN, Math.max(next.lastPageBytes, latestPageBytes));
            expectedBytes += bytes;
            next.read.accept(() -> {
                expectedBytes -= bytes;
                admit();
            });
        }
        isAdmitting = false;
    }
}
