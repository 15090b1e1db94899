package io.quorate.cli.move;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.Source;
import io.quorate.client.Bytes;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceState;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.Partitions;
import io.quorate.client.core.Reason;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** One run of {@code kvctl import}. Other threads may only call {@link #progress}. */
final class Import {

    /** How often to save the checkpoint. A killed import repeats about this much work. */
    private static final long CHECKPOINT_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * After an import from etcd, {@link #skipRevisions} advances this cluster to twice etcd's
     * revision, but not beyond this limit. If etcd's revision has already reached the limit, the
     * cluster advances to etcd's revision plus one.
     */
    private static final long SKIPPED_REVISION_MAX = 1L << 32;

    private final ImportPolicy policy;
    private final Bytes prefix;
    private final BiConsumer<Bytes, KeyOutcome> refused;
    private final BooleanSupplier isInterrupted;
    private final ImportStats stats = new ImportStats();
    private final AtomicLong progress = new AtomicLong();
    private Optional<ImportCheckpoint> checkpoint = Optional.empty();
    private Optional<ImportBatcher> batcher = Optional.empty();
    private long revision;
    private long expiringKeys;
    private long savedAtNanos;

    /**
     * Prepares an import of the keys that start with {@code prefix}.
     *
     * @param refused called for each key that the keyspace cannot accept
     */
    Import(
            ImportPolicy policy,
            Bytes prefix,
            BiConsumer<Bytes, KeyOutcome> refused,
            BooleanSupplier isInterrupted) {
        this.policy = policy;
        this.prefix = prefix;
        this.refused = refused;
        this.isInterrupted = isInterrupted;
    }

    ImportStats stats() {
        return stats;
    }

    /** Whether a failed import may have stored more keys than {@link #stats} counts. */
    boolean mayHaveStoredMore() {
        return batcher.filter(ImportBatcher::mayBePartlyStored).isPresent();
    }

    /** How many keys this run has stored, skipped or refused. */
    long progress() {
        return progress.get();
    }

    /** Checks every key and stores none. Throws where a real run would fail. Returns warnings. */
    List<String> dryRun(Source source, KvClient client) throws IOException {
        Keyspace keyspace = policy.keyspace();
        revision = source.check(isInterrupted).revision();
        Source.Position start = stats.position(revision);
        List<String> warnings = read(source, start, entry -> settle(entry, policy.of(entry)));
        if (CapacityCheck.isNeeded(keyspace, stats, expiringKeys)) {
            var capacity = new CapacityCheck(policy, client);
            read(source, start, capacity::add);
        }
        return warnings;
    }

    /**
     * Imports the keys, and returns warnings for the user.
     *
     * @param target the state of the destination keyspace, read just before the import
     * @param file the checkpoint file, which is deleted when the import is complete
     */
    List<String> run(Source source, KvClient client, KeyspaceState target, Optional<Path> file)
            throws IOException {
        Source.Checked checked = source.check(isInterrupted);
        revision = checked.revision();
        String task = task(checked, target.header().clusterId());
        KeyspaceHistory history = KeyspaceHistory.of(client, target);
        checkpoint = file.map(path -> new ImportCheckpoint(path, task, history));
        if (checkpoint.isPresent()) {
            Predicate<Bytes> exists = key -> !client.siblings(key).values().isEmpty();
            revision = checkpoint.get().restore(stats, exists).orElse(revision);
        }
        save();
        Optional<Partitioning> partitions = target.partitions().map(Partitions::partitioning);
        batcher = Optional.of(new ImportBatcher(client, policy, partitions, this::settle));
        if (policy.isOfSets()) recallSets(source, batcher.get());
        List<String> warnings = new ArrayList<>();
        if (target.partitions().isEmpty())
            skipRevisions(client, checked.etcdRevision()).ifPresent(warnings::add);
        warnings.addAll(store(source, batcher.get()));
        // Writes address the keyspace by name, so check that it was not deleted and recreated
        // during the import.
        KeyspaceState now = client.keyspaces().state(target.keyspace().name());
        KeyspaceHistory.requireId(now, target.keyspace().id(), "import");
        history.requireContinued(client, now, "import");
        if (file.isPresent()) Files.deleteIfExists(file.get());
        return warnings;
    }

    /**
     * Rereads the source up to the checkpoint, so that a resumed import learns which keys it has
     * already written. This is needed in a keyspace whose values are sets. If a key that is already
     * written occurs again in the source, the import must add to the key's set, not replace it.
     */
    private void recallSets(Source source, ImportBatcher batches) throws IOException {
        var left = new AtomicLong(stats.position(revision).entries());
        if (left.get() == 0) return;
        read(
                source,
                new ImportStats().position(revision),
                entry -> {
                    if (left.getAndDecrement() > 0) batches.skip(entry);
                });
    }

    private List<String> store(Source source, ImportBatcher batches) throws IOException {
        try (Closeable _ = this::save) {
            List<String> warnings = read(source, stats.position(revision), batches::add);
            batches.flush();
            return warnings;
        }
    }

    private List<String> read(Source source, Source.Position after, Entry.Sink sink)
            throws IOException {
        return source.read(
                prefix,
                after,
                entry -> {
                    MoveException.check(isInterrupted);
                    sink.accept(entry);
                    if (System.nanoTime() - savedAtNanos > CHECKPOINT_PERIOD_NANOS) save();
                });
    }

    private void settle(Entry entry, KeyOutcome outcome) {
        stats.add(entry, outcome);
        progress.incrementAndGet();
        if (!(entry.ttl() instanceof KeyTtl.Endless)) expiringKeys++;
        if (outcome.isRefusal()) refused.accept(entry.key(), outcome);
    }

    private void save() throws IOException {
        if (checkpoint.isPresent()) checkpoint.get().save(revision, stats);
        savedAtNanos = System.nanoTime();
    }

    private String task(Source.Checked source, long cluster) {
        return String.join(
                "; ",
                source.identity(),
                "cluster " + Long.toHexString(cluster),
                "keyspace " + policy.keyspace().id(),
                "prefix " + HexFormat.of().formatHex(prefix.toArray()),
                "fallback " + policy.fallbackTtl().orElse(Duration.ZERO));
    }

    /**
     * Advances this cluster's revision beyond that of the imported etcd cluster. Otherwise a client
     * that resumes a watch at its last etcd revision would get no events. Returns a warning if the
     * revision cannot be advanced.
     *
     * @param ofSource the revision of the etcd cluster; if 0, this method does nothing
     */
    private Optional<String> skipRevisions(KvClient client, long ofSource) {
        if (ofSource == 0 || policy.keyspace().ring().isPresent()) return Optional.empty();
        try {
            // Advance to twice the dump's revision, as a safety margin. etcd's clients might have
            // seen later revisions than the dump's, because etcd may still have accepted writes to
            // other keys after the dump was taken.
            client.history()
                    .skipTo(Math.max(ofSource + 1, Math.min(2 * ofSource, SKIPPED_REVISION_MAX)));
            return Optional.empty();
        } catch (KvException why) {
            if (why.reason() != Reason.INVALID && why.reason() != Reason.UNSUPPORTED) throw why;
            String warning = "the revisions may be lower than etcd's, so restart its clients: ";
            return Optional.of(warning + why.getMessage());
        }
    }
}
