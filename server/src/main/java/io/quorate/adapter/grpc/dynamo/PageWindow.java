package io.quorate.adapter.grpc.dynamo;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Limits the pages that the ranges of one ring ask its replicas for at a time, so that many ranges
 * wait instead of being refused. Each page is expected to be as large as the one before. On the
 * loop.
 */
final class PageWindow {

    /** With three replicas answering, these pages fit a node's memory for open requests. */
    static final long BYTES_MAX = 12 << 20;

    /** What any page is taken to cost, which bounds their number. */
    static final long PAGE_BYTES_MIN = 64 << 10;

    private record Waiting(long lastPageBytes, Consumer<Runnable> read) {}

    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long expectedBytes;
    private long latestPageBytes = 1 << 20;
    private boolean isAdmitting;

    /**
     * Runs a read in its turn.
     *
     * @param lastPageBytes of the same range; 0 for its first page
     * @param read gets a callback, which it must run once when it ends
     */
    void submit(long lastPageBytes, Consumer<Runnable> read) {
        waiting.add(new Waiting(lastPageBytes, read));
        admit();
    }

    /** A page of some range has come. */
    void onPage(long pageBytes) {
        latestPageBytes = pageBytes;
    }

    /** A read may end at once, and must not make this recursive. */
    private void admit() {
        if (isAdmitting) return;
        isAdmitting = true;
        while (!waiting.isEmpty() && expectedBytes < BYTES_MAX) {
            Waiting next = waiting.remove();
            long bytes = Math.max(PAGE_BYTES_MIN, Math.max(next.lastPageBytes, latestPageBytes));
            expectedBytes += bytes;
            next.read.accept(
                    () -> {
                        expectedBytes -= bytes;
                        admit();
                    });
        }
        isAdmitting = false;
    }
}
