package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.Arrays;
import java.util.Optional;

/**
 * A watch that survives two events: a compaction of changes that it still needs, and a restore of
 * the cluster from a snapshot. After either, it delivers the current state of all its keys, page by
 * page, and then the changes after that state. Only the versions in between are skipped. So a copy
 * of the keys built from its updates is correct, except between the pages of one state.
 *
 * <p>It holds at most one page and does not remember keys. To find out which keys are gone, the
 * caller compares the pages with its own copy. Use it from one thread; any thread may call {@link
 * #close}.
 */
public final class CoalescingWatch implements AutoCloseable {

    /** The current source of updates: a watch, or a read of the whole state. */
    private sealed interface Source extends AutoCloseable {

        /**
         * Waits for the next update; empty if the reader has switched to another source instead.
         */
        Optional<CoalescedUpdate> next(CoalescingWatch reader);

        @Override
        void close();

        record Changes(Watch watch) implements Source {

            @Override
            public Optional<CoalescedUpdate> next(CoalescingWatch reader) {
                return reader.change(watch);
            }

            @Override
            public void close() {
                watch.close();
            }
        }

        record State(RangePages pages) implements Source {

            @Override
            public Optional<CoalescedUpdate> next(CoalescingWatch reader) {
                return reader.page(pages);
            }

            @Override
            public void close() {
                pages.close();
            }
        }
    }

    private final KvClient client;
    private final WatchQuery query;
    private volatile boolean isClosed;
    private volatile Source source;
    private boolean hasPage;

    CoalescingWatch(KvClient client, WatchQuery query) {
        this.client = client;
        this.query = query;
        source = new Source.Changes(client.watch(query));
    }

    /**
     * Waits for the next update. Interrupting the thread closes the watch.
     *
     * @throws KvException if the watch has ended; its message says why. CANCELLED: the caller
     *     closed it
     */
    public CoalescedUpdate next() {
        while (true) {
            Optional<CoalescedUpdate> next = source.next(this);
            if (next.isPresent()) return next.get();
        }
    }

    private Optional<CoalescedUpdate> change(Watch watch) {
        try {
            return Optional.of(new CoalescedUpdate.Changed(watch.next()));
        } catch (KvException why) {
            if (!isStateNew(why.reason())) throw why;
            beginState();
            return Optional.empty();
        }
    }

    /**
     * Whether a watch that failed for this reason must read all keys again: the changes that it
     * needs are compacted, or another cluster answers, as after a restore.
     */
    static boolean isStateNew(Reason why) {
        return why == Reason.COMPACTED || why == Reason.WRONG_CLUSTER;
    }

    /** Starts reading all keys. The read is linearizable, so it includes every delivered change. */
    private void beginState() {
        hasPage = false;
        RangePages pages = client.linearizable().pages(range(query.keys()));
        goOnWith(new Source.State(pages));
    }

    private static RangeQuery range(Keys keys) {
        if (keys instanceof Keys.One one) return RangeQuery.between(one.key(), behind(one.key()));
        var range = (Keys.Range) keys;
        return RangeQuery.between(range.start(), range.end());
    }

    /** The smallest key after {@code key} that is no longer than the maximum key size. */
    static Bytes behind(Bytes key) {
        if (key.size() == Limits.KEY_BYTES_MAX) return key.prefixEnd();
        return Bytes.wrap(Arrays.copyOf(key.toArray(), key.size() + 1));
    }

    /**
     * Reads the next page of the watched keys. If the first page fails, this throws. If a later
     * page fails, the read of all keys starts over.
     */
    private Optional<CoalescedUpdate> page(RangePages pages) {
        RangePage page;
        try {
            page = pages.next();
        } catch (KvException why) {
            if (!hasPage || why.reason() == Reason.CANCELLED) throw why;
            beginState();
            return Optional.empty();
        }
        boolean isFirst = !hasPage;
        hasPage = true;
        Header header = page.header();
        if (page.last())
            goOnWith(
                    new Source.Changes(
                            pages.token()
                                    .map(token -> client.resumeWatch(query.from(0), token))
                                    .orElseGet(
                                            () ->
                                                    new Watch()
                                                            .begin(
                                                                    to ->
                                                                            WatchCall.after(
                                                                                    header, client,
                                                                                    query, to)))));
        return Optional.of(
                new CoalescedUpdate.State(
                        header.node(), header.revision(), page.kvs(), isFirst, page.last()));
    }

    /** Switches to the next source of updates. If this watch is closed, closes that source too. */
    private void goOnWith(Source next) {
        source.close();
        source = next;
        if (isClosed) next.close();
    }

    /** Ends the watch. */
    @Override
    public void close() {
        isClosed = true;
        source.close();
    }
}
