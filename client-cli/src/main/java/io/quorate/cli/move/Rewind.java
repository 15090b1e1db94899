package io.quorate.cli.move;

import io.quorate.cli.base.WriteBatcher;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Outcome;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * One run of {@code kvctl rewind}. It uses ordinary writes to reset the keys under a prefix to
 * their values at an earlier revision. Other threads may only call {@link #progress}.
 */
final class Rewind {

    /** What a rewind does with a key that differs between the two revisions. */
    enum Action {
        PUT,
        DELETE,
        /** A key with a lease is left alone, because rewinding a lock could give it two holders. */
        LEASED,
        /** The key is left alone because another client has written it since the run began. */
        CONFLICT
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

        RewindPlan.Write write() {
            return new RewindPlan.Write(
                    key, then.map(KeyValue::value), now.map(KeyValue::modRevision).orElse(0L));
        }
    }

    /**
     * What to rewind: the keys under {@code prefix}, from the latest revision ({@code from}) back
     * to an earlier revision ({@code to}).
     */
    record Span(Bytes prefix, long from, long to) {}

    private final KvClient client;
    private final Span span;
    private final boolean isDry;
    private final BiConsumer<Action, Bytes> listener;
    private final Map<Action, Long> counts = new ConcurrentHashMap<>();
    private boolean mayHaveChangedMore;

    Rewind(KvClient client, Span span, boolean isDry, BiConsumer<Action, Bytes> listener) {
        this.client = client;
        this.span = span;
        this.isDry = isDry;
        this.listener = listener;
    }

    /**
     * Runs the rewind. All differences are read before the first write, because writing may trigger
     * a compaction that removes the target revision. Writes that need no extra space are made
     * first, so that even a keyspace at its size limit can be rewound.
     */
    void run(Path temporaryDirectory) throws IOException {
        try (var freeing = new RewindPlan(temporaryDirectory);
                var growing = new RewindPlan(temporaryDirectory)) {
            compare(freeing, growing);
            freeing.finish();
            growing.finish();
            execute(freeing);
            execute(growing);
        }
    }

    long count(Action action) {
        return counts.getOrDefault(action, 0L);
    }

    long progress() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Whether a run that has failed may have written something. */
    boolean mayHaveChangedKeys() {
        return !isDry && (mayHaveChangedMore || count(Action.PUT) + count(Action.DELETE) > 0);
    }

    /**
     * Compares the keys at the current revision with those at the target revision, and plans a
     * write for each difference. Writes that make the keyspace larger are added to {@code growing},
     * and all others to {@code freeing}. A difference is only reported, without a write, if this is
     * a dry run or the key has a lease.
     */
    private void compare(RewindPlan freeing, RewindPlan growing) throws IOException {
        try (var then = keysAt(span.to());
                var now = keysAt(span.from())) {
            for (Optional<Bytes> next = next(then, now); next.isPresent(); next = next(then, now)) {
                Bytes key = next.get();
                var difference = new Difference(key, then.take(key), now.take(key));
                if (!difference.isReal()) continue;
                Action action = difference.action();
                if (isDry || action == Action.LEASED) done(action, key);
                else (difference.grows() ? growing : freeing).add(difference.write());
            }
        }
    }

    private KeyCursor keysAt(long revision) {
        return new KeyCursor(KeyCursor.atRevision(client, revision), span.prefix(), Bytes.EMPTY);
    }

    private static Optional<Bytes> next(KeyCursor then, KeyCursor now) {
        return Stream.concat(then.peek().stream(), now.peek().stream())
                .map(KeyValue::key)
                .min(Comparator.naturalOrder());
    }

    private void execute(RewindPlan plan) throws IOException {
        var batcher = new WriteBatcher(client, Optional::empty);
        try {
            plan.forEach(write -> add(write, batcher));
            batcher.flush();
        } catch (KvException why) {
            mayHaveChangedMore = why.outcome() != Outcome.NOT_DONE;
            throw why;
        }
    }

    private void add(RewindPlan.Write write, WriteBatcher batcher) {
        Bytes key = write.key();
        var guarded = new Txn.Nested(write.txn());
        batcher.add(key, write.bytes(), guarded, result -> done(action(write, result), key));
    }

    private static Action action(RewindPlan.Write write, TxnResult.Each result) {
        if (!((TxnResult.Branch) result).succeeded()) return Action.CONFLICT;
        return write.value().isPresent() ? Action.PUT : Action.DELETE;
    }

    private void done(Action action, Bytes key) {
        counts.merge(action, 1L, Long::sum);
        listener.accept(action, key);
    }
}
