package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.CacheLease;
import io.quorate.client.internal.Log;
import io.quorate.client.internal.route.RoutedCall;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the keys of a cache current. It loads them, watches them, and renews their {@link
 * CacheLease} (the proof that they are within the staleness bound). After any failure it begins
 * again. Runs on the client's event loop.
 */
final class CacheFeed {

    /** How many times per staleness bound the cache asks the cluster whether it is up to date. */
    private static final int RENEWALS_PER_BOUND = 3;

    /** The longest pause before the cache retries a failed freshness check. */
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The minimum timeout for loading all keys. */
    private static final long LOAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The reason that is logged when the cache reloads because its watch broke. Resuming the watch
     * would be unsafe: the cluster may have lost writes meanwhile and reused their revisions, and
     * the client could not detect that. This happens when one backup is restored twice, or when a
     * cluster on release 0.3.0 recovers from a lost majority.
     */
    private static final String INTERRUPTED = "its watch was interrupted";

    private static final String NO_SINGLE_REVISION =
            "its keyspace was created again, and its keys now span partitions or have no revisions";

    /** Identifies a history of revisions. Recreating or restoring a keyspace changes it. */
    private record Origin(long clusterId, long epoch, int group, long keyspace) {

        static Origin of(KeyspaceResult described) {
            Header header = described.header();
            return new Origin(
                    header.clusterId(),
                    header.epoch(),
                    described.keyspace().group(),
                    described.keyspace().id());
        }
    }

    private final KvClient client;
    private final Bytes prefix;
    private final Duration period;
    private final long bytesMax;
    private final CachedKeys keys;
    private final Session session;
    private final CacheBackoff backoff = new CacheBackoff();
    private Optional<Copy> copy = Optional.empty();
    private long lastRenewal;

    /**
     * @param client a client whose reads are linearizable
     * @param session the cache's own session
     */
    CacheFeed(
            KvClient client,
            Bytes prefix,
            Duration bound,
            long bytesMax,
            CachedKeys keys,
            Session session) {
        this.session = session;
        this.client = client;
        this.prefix = prefix;
        this.period = bound.dividedBy(RENEWALS_PER_BOUND);
        this.bytesMax = bytesMax;
        this.keys = keys;
    }

    void renew() {
        if (keys.isClosed() || client.isClosed()) return;
        long number = ++lastRenewal;
        var sent = CachedKeys.now();
        Token before = session.token();
        Consumer<KeyspaceResult> described =
                result -> ifLatest(number, () -> described(sent, before, result));
        long retryNanos = Math.min(period.toNanos(), RETRY_NANOS_MAX);
        CallFutures.then(
                client.keyspaces().describeOwn().start(),
                described,
                failure -> ifLatest(number, () -> renewAfter(retryNanos)));
    }

    /** Runs a step of a cache lease renewal on the event loop, unless a later renewal has begun. */
    private void ifLatest(long number, Runnable step) {
        client.execute(() -> {
            if (number == lastRenewal) step.run();
        });
    }

    /** Schedules the next freshness check, superseding any that is scheduled or in flight. */
    private void renewAfter(long nanos) {
        long number = ++lastRenewal;
        client.schedule(nanos, () -> ifLatest(number, this::renew));
    }

    private void described(CacheLease.Moment sent, Token before, KeyspaceResult described) {
        renewAfter(period.toNanos() - (System.nanoTime() - sent.nanos()));
        Origin origin = Origin.of(described);
        long revision = described.header().revision();
        session.beginAnewIfForeignTo(described.header());
        session.beginAnewIfLost(before, described.header());
        if (copy.isEmpty()) {
            copy = Optional.of(new Copy(origin));
            copy.get().load();
        } else if (!copy.get().origin.equals(origin)) {
            restart("its keyspace was restored or created again");
        } else if (copy.get().isInterrupted) {
            restart(INTERRUPTED);
        } else if (revision < copy.get().renewedRevision) {
            restart("the cluster has lost writes");
        } else if (keys.lagNanos() > client.options().timeoutNanos() + period.toNanos()) {
            restart("its watch lags behind the cluster");
        } else {
            copy.get().renewedRevision = revision;
            keys.renew(sent, revision);
        }
    }

    private void restart(String why) {
        drop();
        if (client.isClosed()) return;
        Log.warn(
                "The cache of the prefix '"
                        + prefix.text().orElseGet(prefix::toString)
                        + "' loads again, and its reads go to the cluster meanwhile: "
                        + why);
        renewAfter(backoff.nextNanos());
    }

    private void drop() {
        Optional<Copy> ended = copy;
        copy = Optional.empty();
        keys.clear();
        ended.ifPresent(its -> its.call.cancelFromOutside());
    }

    /** Frees the keys, after {@link CachedKeys#close}. */
    void close() {
        lastRenewal++;
        drop();
    }

    /** One load of the keys, and the watch that follows it. */
    private final class Copy implements RangeCall.Sink, WatchCall.Sink {

        private final Origin origin;
        private final CacheLease.Moment sent = CachedKeys.now();
        private RoutedCall<?> call;
        private Header loaded;
        private boolean isInterrupted;
        private long renewedRevision;

        Copy(Origin origin) {
            this.origin = origin;
        }

        void load() {
            client.calls.metrics().cacheLoaded();
            KvClient withLongTimeout =
                    client.withTimeoutNanos(Math.max(LOAD_NANOS, client.options().timeoutNanos()));
            call = withLongTimeout.calls.pages(RangeQuery.prefix(prefix), this);
            call.begin();
        }

        private boolean isCurrent() {
            return copy.equals(Optional.of(this));
        }

        @Override
        public void begun() {
            if (isCurrent()) keys.clear();
        }

        @Override
        public void revisions(ByteString token) {
            if (isCurrent() && !token.isEmpty()) restart(NO_SINGLE_REVISION);
        }

        @Override
        public boolean page(RangePage page) {
            if (isCurrent() && page.header().quorum().isPresent()) restart(NO_SINGLE_REVISION);
            if (!isCurrent()) return false;
            keys.load(page, sent);
            loaded = page.header();
            checkSize();
            return false;
        }

        private void checkSize() {
            if (keys.bytes() <= bytesMax) return;
            backoff.maximize();
            restart("its keys take more than " + bytesMax + " bytes");
        }

        /** Starts the watch only after all keys are loaded, because the range read may restart. */
        @Override
        public void ended() {
            if (!isCurrent()) return;
            var query = WatchQuery.prefix(prefix).withProgress(period);
            call = WatchCall.after(loaded, client, query, this);
            call.begin();
        }

        @Override
        public void failed(KvException why) {
            if (isCurrent()) restart(why.getMessage());
        }

        @Override
        public void updated(WatchUpdate update) {
            if (!isCurrent()) return;
            if (isInterrupted) {
                restart(INTERRUPTED);
                return;
            }
            backoff.reset();
            keys.apply(update);
            checkSize();
        }

        /**
         * Records that the watch broke. The cache keeps serving until its staleness bound runs out,
         * or until the cluster responds again, which triggers a reload.
         */
        @Override
        public void interrupted() {
            isInterrupted = true;
        }

        @Override
        public void ended(KvException why) {
            failed(why);
        }
    }
}
