package io.quorate.client;

import io.quorate.client.core.CacheLease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/** A copy of a prefix's keys at one revision. The event loop changes it; any thread reads it. */
final class CachedKeys {

    /** The estimated heap overhead of a cached entry, beyond its key and value bytes. */
    private static final int KEY_OVERHEAD_BYTES = 200;

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();
    private final Duration bound;

    /**
     * Tracks how long the cached keys stay within the staleness bound. Empty until all are loaded,
     * and after they are cleared.
     */
    private Optional<CacheLease> lease = Optional.empty();

    private Header header;
    private volatile long bytes;
    private volatile boolean isClosed;

    CachedKeys(Duration bound) {
        this.bound = bound;
    }

    static CacheLease.Moment now() {
        return new CacheLease.Moment(System.nanoTime(), System.currentTimeMillis());
    }

    long bytes() {
        return bytes;
    }

    private static long bytes(KeyValue kv) {
        return kv == null ? 0 : (long) KEY_OVERHEAD_BYTES + kv.key().size() + kv.value().size();
    }

    private void put(KeyValue kv) {
        long added = bytes(kv) - bytes(keys.put(kv.key(), kv));
        bytes = bytes + added;
    }

    private void change(Runnable change) {
        lock.writeLock().lock();
        try {
            change.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Makes every later read a cache miss. May be called from any thread. */
    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    void clear() {
        change(() -> {
            lease = Optional.empty();
            keys.clear();
            bytes = 0;
        });
    }

    /** Adds a page of a linearizable read. After the last page, the cache serves reads. */
    void load(RangePage page, CacheLease.Moment sent) {
        change(() -> {
            page.kvs().forEach(this::put);
            if (!page.last()) return;
            header = at(page.header(), page.header().node(), page.header().revision());
            lease = Optional.of(new CacheLease(bound.toNanos(), sent, header.revision()));
        });
    }

    void apply(WatchUpdate update) {
        change(() -> {
            for (KeyChange change : update.changes()) {
                if (change instanceof KeyChange.Put put) put(put.kv());
                else bytes = bytes - bytes(keys.remove(change.key()));
            }
            header = at(header, update.node(), update.revision());
            lease.ifPresent(its -> its.reach(update.revision()));
        });
    }

    private Header at(Header origin, String node, long revision) {
        return new Header(
                origin.clusterId(),
                node,
                origin.term(),
                origin.epoch(),
                revision,
                Optional.of(Consistency.bounded(bound)),
                origin.group(),
                Optional.empty());
    }

    /**
     * Records the revision that a linearizable read returned. Once the cache reaches that revision,
     * its keys are at least as fresh as the moment when the read was sent.
     */
    void renew(CacheLease.Moment sent, long revision) {
        change(() -> lease.ifPresent(its -> its.renew(sent, revision)));
    }

    /** How long the cache has lagged behind the cluster's revision. Runs on the event loop. */
    long lagNanos() {
        return lease.map(its -> its.lagNanos(now())).orElse(0L);
    }

    /** Runs a read under the lock. Empty if the cache is closed or has no valid lease. */
    private <T> Optional<T> read(Supplier<T> read) {
        lock.readLock().lock();
        try {
            return !isClosed && lease.isPresent() && lease.get().isValid(now())
                    ? Optional.of(read.get())
                    : Optional.empty();
        } finally {
            lock.readLock().unlock();
        }
    }

    Optional<Header> header() {
        return read(() -> header);
    }

    Optional<GetResult> get(Bytes key) {
        return read(() -> new GetResult(header, Optional.ofNullable(keys.get(key))));
    }

    /** Reads a range from the cache. The query must sort by key, and have no revision filters. */
    Optional<RangeResult> range(RangeQuery query) {
        return read(() -> collect(query));
    }

    private RangeResult collect(RangeQuery query) {
        NavigableMap<Bytes, KeyValue> within = keys.tailMap(query.start(), true);
        if (!query.end().isEmpty()) within = within.headMap(query.end(), false);
        if (query.order().direction() == RangeQuery.Direction.DESCENDING)
            within = within.descendingMap();
        Iterator<KeyValue> left = within.values().iterator();
        List<KeyValue> found = new ArrayList<>();
        boolean keysOnly = query.content() == RangeQuery.Content.KEYS;
        while (left.hasNext() && (query.limit() == 0 || found.size() < query.limit()))
            found.add(keysOnly ? withoutValue(left.next()) : left.next());
        return new RangeResult(header, Collections.unmodifiableList(found), left.hasNext());
    }

    private static KeyValue withoutValue(KeyValue kv) {
        return new KeyValue(
                kv.key(),
                Bytes.EMPTY,
                kv.createRevision(),
                kv.modRevision(),
                kv.version(),
                kv.lease());
    }
}
