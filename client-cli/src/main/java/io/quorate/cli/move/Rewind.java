package io.quorate.cli.move;

import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One run that gives the keys of a prefix the values of an earlier revision, by ordinary writes.
 * Other threads may only ask for its {@link #progress}.
 */
final class Rewind {

    /** Well below the size of the largest transaction. */
    private static final int BATCH_BYTES_MAX = 512 << 10;

    /** What becomes of a key that differs. */
    enum Action {
        PUT,
        DELETE,
        /** It belongs to a lease. A lock that came back or went away would have two holders. */
        LEASED,
        /** Somebody has written it since the run began. */
        CONFLICT
    }

    /** Hears of each key that differs. */
    interface Listener {
        void done(Action action, Bytes key);
    }

    private record Difference(Bytes key, Optional<KeyValue> then, Optional<KeyValue> now) {

        boolean isReal() {
            return !then.map(KeyValue::value).equals(now.map(KeyValue::value))
                    || hasLease(then) != hasLease(now);
        }

        private static boolean hasLease(Optional<KeyValue> version) {
            return version.filter(kv -> kv.lease() != 0).isPresent();
        }

        Action action() {
            if (hasLease(then.or(() -> now))) return Action.LEASED;
            return then.isPresent() ? Action.PUT : Action.DELETE;
        }

        boolean grows() {
            return bytes(then) > bytes(now);
        }

        private int bytes(Optional<KeyValue> version) {
            return version.map(kv -> key.size() + kv.value().size()).orElse(0);
        }

        Txn txn() {
            return Txn.when(
                            now.map(kv -> Compare.unchangedSince(key, kv.modRevision()))
                                    .orElse(Compare.absent(key)))
                    .then(
                            then.<Txn.Operation>map(kv -> Txn.put(key, kv.value()))
                                    .orElse(Txn.delete(Keys.of(key))));
        }
    }

    /** What to rewind: a prefix, from the latest revision to an earlier one. */
    record Span(Bytes prefix, long from, long to) {}

    private final KvClient client;
    private final Span span;
    private final boolean isDry;
    private final Listener listener;
    private final Map<Action, Long> counts = new EnumMap<>(Action.class);
    private final AtomicLong progress = new AtomicLong();
    private final List<Difference> batch = new ArrayList<>();
    private int batchBytes;
    private boolean mayHaveChangedMore;

    Rewind(KvClient client, Span span, boolean isDry, Listener listener) {
        this.client = client;
        this.span = span;
        this.isDry = isDry;
        this.listener = listener;
    }

    /** Changes that free space come first, so that a keyspace at its limit can go back. */
    void run() {
        if (isDry) {
            rewind(_ -> true);
        } else {
            rewind(difference -> !difference.grows());
            rewind(Difference::grows);
        }
    }

    long count(Action action) {
        return counts.getOrDefault(action, 0L);
    }

    long progress() {
        return progress.get();
    }

    /** Whether a run that has failed may have written something. */
    boolean mayHaveChangedKeys() {
        return !isDry && (mayHaveChangedMore || count(Action.PUT) + count(Action.DELETE) > 0);
    }

    private void rewind(Predicate<Difference> isDue) {
        try (var then = new KeyCursor(client, span.prefix(), span.to());
                var now = new KeyCursor(client, span.prefix(), span.from())) {
            for (Optional<Bytes> key = next(then, now); key.isPresent(); key = next(then, now)) {
                var difference =
                        new Difference(key.get(), then.take(key.get()), now.take(key.get()));
                if (difference.isReal() && isDue.test(difference)) add(difference);
            }
        }
        flush();
    }

    private static Optional<Bytes> next(KeyCursor then, KeyCursor now) {
        return Stream.concat(then.peek().stream(), now.peek().stream())
                .map(KeyValue::key)
                .min(Comparator.naturalOrder());
    }

    private void add(Difference difference) {
        if (isDry || difference.action() == Action.LEASED) {
            done(difference.action(), difference.key());
            return;
        }
        int bytes = 2 * difference.key().size() + difference.bytes(difference.then());
        if (batch.size() == Limits.TXN_LIST_MAX || batchBytes + bytes > BATCH_BYTES_MAX) flush();
        batch.add(difference);
        batchBytes += bytes;
    }

    private void flush() {
        if (!batch.isEmpty()) send(batch);
        batch.clear();
        batchBytes = 0;
    }

    private void send(List<Difference> differences) {
        List<Txn.Operation> writes =
                differences.stream()
                        .<Txn.Operation>map(each -> new Txn.Nested(each.txn()))
                        .toList();
        List<TxnResult.Each> results;
        try {
            results = client.txn(new Txn(List.of(), writes, List.of())).results();
        } catch (KvException why) {
            mayHaveChangedMore = why.outcome() != Outcome.NOT_DONE;
            // The values that are replaced count too.
            if (why.reason() != Reason.TOO_LARGE || differences.size() == 1) throw why;
            send(differences.subList(0, differences.size() / 2));
            send(differences.subList(differences.size() / 2, differences.size()));
            return;
        }
        for (int i = 0; i < results.size(); i++) {
            boolean isDone = ((TxnResult.Branch) results.get(i)).succeeded();
            done(isDone ? differences.get(i).action() : Action.CONFLICT, differences.get(i).key());
        }
    }

    private void done(Action action, Bytes key) {
        counts.merge(action, 1L, Long::sum);
        progress.incrementAndGet();
        listener.done(action, key);
    }
}
