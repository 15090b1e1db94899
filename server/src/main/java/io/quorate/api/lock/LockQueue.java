package io.quorate.api.lock;

import com.google.protobuf.ByteString;

import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Version;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The queue of clients that hold or wait for a lock or an election. As in etcd, each entry is a key
 * NAME/LEASE, where NAME is the lock's name and LEASE is the client's lease id in lower-case
 * hexadecimal. Entries are ordered by create revision.
 *
 * <p>Other keys with the same prefix are ignored: a key that is not attached to the lease that it
 * names, and a key such as NAME/x/LEASE, which belongs to the lock "NAME/x".
 */
record LockQueue(int keyspace, Bytes name) {

    private static final byte SLASH = '/';
    private static final int DIGITS_MAX = 2 * Long.BYTES;

    /** The longest lock name, in bytes. A queue entry's key also needs a slash and a lease id. */
    private static final int NAME_BYTES_MAX = Limits.KEY_BYTES_MAX - 1 - DIGITS_MAX;

    private static final int PAGE_KEYS = 1_000;
    private static final int PAGE_BYTES = 1 << 20;

    sealed interface Rank {

        record Gone() implements Rank {}

        /** The entry is first in the queue, so its client holds the lock. */
        record First(long modRevision) implements Rank {}

        /** The entry waits in the lock's queue, just behind the entry with this key. */
        record Behind(Bytes key) implements Rank {}
    }

    /**
     * The queue of the named lock, in the default keyspace. Once the request's keyspace is known,
     * use the method {@link #in} to switch to it. Throws a gRPC error if the name is invalid.
     */
    static LockQueue of(ByteString name) {
        if (name.isEmpty() || name.size() > NAME_BYTES_MAX) {
            throw GrpcErrors.invalid(
                    "the name of a lock or an election has 1 to " + NAME_BYTES_MAX + " bytes");
        }
        return new LockQueue(Keyspaces.DEFAULT, Requests.bytes(name));
    }

    LockQueue in(int other) {
        return new LockQueue(other, name);
    }

    Bytes key(long lease) {
        byte[] digits = Long.toHexString(lease).getBytes(StandardCharsets.US_ASCII);
        return joined(SLASH, digits);
    }

    KeySpan span() {
        return KeySpan.ofRange(keyspace, start(), end());
    }

    /**
     * The queue's key range, in the keyspace whose id is {@code other}. The check of a reader's
     * permission calls this method, and passes the id of the keyspace being read.
     */
    Keys keysIn(int other) {
        return new Keys.Range(other, start(), end());
    }

    private Bytes start() {
        return joined(SLASH, new byte[0]);
    }

    private Bytes end() {
        return joined((byte) (SLASH + 1), new byte[0]);
    }

    private Bytes joined(byte next, byte[] rest) {
        byte[] key = new byte[name.size() + 1 + rest.length];
        System.arraycopy(name.array(), name.arrayOffset(), key, 0, name.size());
        key[name.size()] = next;
        System.arraycopy(rest, 0, key, name.size() + 1, rest.length);
        return Bytes.wrap(key);
    }

    /** Parses the lease id from a lock queue entry's key; empty if the key has another form. */
    static OptionalLong lease(Bytes key) {
        int slash = key.size() - 1;
        while (slash >= 0 && key.at(slash) != SLASH) slash--;
        int digits = key.size() - slash - 1;
        if (slash < 1 || digits < 1 || digits > DIGITS_MAX) return OptionalLong.empty();
        long lease = 0;
        for (int i = slash + 1; i < key.size(); i++) {
            byte digit = key.at(i);
            boolean isDigit = digit >= '0' && digit <= '9' || digit >= 'a' && digit <= 'f';
            if (!isDigit) return OptionalLong.empty();
            lease = lease << 4 | Character.digit(digit, 16);
        }
        // Reject lease id 0 ("no lease"), or an ordinary key NAME/0 would count as a queue entry.
        return lease == 0 ? OptionalLong.empty() : OptionalLong.of(lease);
    }

    private boolean isEntry(KeyVersion live) {
        long lease = live.version().lease();
        return lease != 0 && live.key().equals(key(lease));
    }

    /** Whether the queue entry NAME/LEASE is still attached to the lease LEASE. */
    static boolean isStillEntry(Bytes key, Version live) {
        return live.lease() == lease(key).orElse(0);
    }

    /** Finds an entry's position in the queue. Reads the disk. */
    Rank rank(KeyValueView view, Bytes key, long createRevision) {
        Optional<Version> entry =
                view.get(keyspace, key)
                        .filter(live -> live.createRevision() == createRevision)
                        .filter(live -> isStillEntry(key, live));
        if (entry.isEmpty()) return new Rank.Gone();
        return last(view, createRevision)
                .<Rank>map(before -> new Rank.Behind(before.key()))
                .orElseGet(() -> new Rank.First(entry.get().modRevision()));
    }

    /** The last entry in the lock's queue that was created before the given revision. */
    private Optional<KeyVersion> last(KeyValueView view, long before) {
        return best(view, place -> created(place) < before, (one, other) -> one > other);
    }

    /** The first entry, whose client holds the lock. Reads the disk. */
    Optional<KeyVersion> first(KeyValueView view) {
        return best(view, _ -> true, (one, other) -> one < other);
    }

    private static long created(KeyVersion place) {
        return place.version().createRevision();
    }

    /**
     * Scans the queue for the best entry, such as the oldest or the newest.
     *
     * @param wanted selects the entries to consider
     * @param isBetter given the create revisions of two entries, whether the first entry is better
     */
    private Optional<KeyVersion> best(
            KeyValueView view, Predicate<KeyVersion> wanted, BiPredicate<Long, Long> isBetter) {
        Optional<KeyVersion> best = Optional.empty();
        try (RangeCursor cursor = view.range(keyspace, start(), end())) {
            RangeCursor.Page page;
            do {
                page = cursor.next(PAGE_KEYS, PAGE_BYTES);
                for (KeyVersion live : page.versions()) {
                    if (!isEntry(live) || !wanted.test(live)) continue;
                    if (best.isEmpty() || isBetter.test(created(live), created(best.get())))
                        best = Optional.of(live);
                }
            } while (!page.last());
        }
        return best;
    }
}
