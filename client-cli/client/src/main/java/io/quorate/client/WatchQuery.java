package io.quorate.client;

import java.time.Duration;

/**
 * Which changes a watch delivers. Immutable.
 *
 * @param fromRevision the first revision whose changes are delivered, at most the cluster's next
 *     revision; 0: the next revision
 * @param kinds puts, deletes or both
 * @param previous whether each change includes the version that it replaced
 * @param progress the longest time between progress notifications while nothing changes
 */
public record WatchQuery(
        Keys keys, long fromRevision, Kinds kinds, Previous previous, Duration progress) {

    /** The shortest interval between progress notifications. */
    public static final Duration PROGRESS_MIN = Duration.ofMillis(100);

    /** The longest interval between progress notifications. */
    public static final Duration PROGRESS_MAX = Duration.ofHours(24);

    private static final Duration PROGRESS_DEFAULT = Duration.ofSeconds(30);

    /** Kinds of changes. */
    public enum Kinds {
        /** Puts and deletes. */
        ALL,
        /** Only puts. */
        PUTS,
        /** Only deletes. */
        DELETES
    }

    /** Whether changes include the versions that they replaced. */
    public enum Previous {
        /** Each change includes the version that it replaced. */
        SHOWN,
        /** A change event does not include the key's previous version. */
        LEFT_OUT
    }

    public WatchQuery {
        if (fromRevision < 0) throw new IllegalArgumentException("revision " + fromRevision);
        if (progress.compareTo(PROGRESS_MIN) < 0 || progress.compareTo(PROGRESS_MAX) > 0) {
            throw new IllegalArgumentException("marks come every 100 ms to 24 h, not " + progress);
        }
    }

    /** Every change, from now on, of a key or of the keys of a range. */
    public static WatchQuery of(Keys keys) {
        return new WatchQuery(keys, 0, Kinds.ALL, Previous.LEFT_OUT, PROGRESS_DEFAULT);
    }

    /** Every change of a key from now on. */
    public static WatchQuery key(Bytes key) {
        return of(Keys.of(key));
    }

    /** Every change, from now on, of keys that begin with a prefix. */
    public static WatchQuery prefix(Bytes prefix) {
        return of(Keys.prefix(prefix));
    }

    /** Every change, from now on, of keys from {@code start} to {@code end}, exclusive. */
    public static WatchQuery between(Bytes start, Bytes end) {
        return of(Keys.between(start, end));
    }

    /** A copy that starts at a given revision; 0: at the next one. */
    public WatchQuery from(long revision) {
        return new WatchQuery(keys, revision, kinds, previous, progress);
    }

    /** A copy that delivers only the given kinds of changes. */
    public WatchQuery only(Kinds some) {
        return new WatchQuery(keys, fromRevision, some, previous, progress);
    }

    /** A copy in which each change includes the version that it replaced. */
    public WatchQuery withPrevious() {
        return new WatchQuery(keys, fromRevision, kinds, Previous.SHOWN, progress);
    }

    /** A copy with another interval between progress notifications. */
    public WatchQuery withProgress(Duration often) {
        return new WatchQuery(keys, fromRevision, kinds, previous, often);
    }
}
