package io.quorate.cli.move;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Header;
import io.quorate.client.HistoryHold;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceState;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.RangeQuery;
import io.quorate.client.core.Reason;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One run of {@code kvctl export}. Other threads may only call {@link #progress}. */
final class Export implements AutoCloseable {

    private final KvClient client;
    private final KvClient latest;
    private final boolean isOfRing;

    /** Whether the client uses eventual consistency, so that the export works without a leader. */
    private final boolean isStale;

    /**
     * How the keyspace is partitioned, if the export spans several partitions. Empty if the
     * keyspace is not partitioned, or all exported keys are in one partition.
     */
    private final Optional<Partitioning> partitions;

    private final KeyspaceHistory history;
    private final boolean isRevisionGiven;
    private final AtomicLong progress = new AtomicLong();
    private final Optional<HistoryHold> hold;
    private ExportHeader head;
    private long keysBefore;
    private long keysWithUnknownTtl;

    /**
     * Prepares an export of {@code keyspace}, which must be the keyspace of the client.
     *
     * @param partition present if the client reads only that partition
     */
    Export(KvClient client, String keyspace, OptionalLong partition, Bytes prefix) {
        this.client = client;
        isStale = client.options().consistency().equals(Consistency.EVENTUAL);
        Consistency level = isStale ? Consistency.EVENTUAL : Consistency.LINEARIZABLE;
        latest = client.with(client.options().withConsistency(level)).partitionOf(prefix);
        isRevisionGiven = client.options().consistency() instanceof Consistency.AtRevision;
        Header now = readHeader(prefix);
        isOfRing = now.quorum().isPresent();
        String cluster = HexFormat.of().toHexDigits(now.clusterId());
        Optional<KeyspaceState> state =
                isStale ? Optional.empty() : Optional.of(latest.keyspaces().state(keyspace));
        Optional<Partitioning> layout = client.keyspaces().partitioning(keyspace);
        partitions =
                layout.filter(partitioning ->
                        partition.isEmpty() && !partitioning.areTogether(Keys.prefix(prefix)));
        int count = layout.map(Partitioning::count).orElse(0);
        history =
                state.isPresent()
                        ? KeyspaceHistory.of(client, state.get())
                        : KeyspaceHistory.of(client, now);
        hold =
                isOfRing || count > 0 || isRevisionGiven
                        ? Optional.empty()
                        : state.map(keyspaceState ->
                                        latest.keyspaces().holdHistory(keyspaceState.keyspace()))
                                .filter(HistoryHold::isHeld);
        // Read the current revision again, now that this export blocks compaction. The revision
        // that was read earlier could have been compacted in the meantime.
        if (hold.isPresent()) now = readHeader(prefix);
        head =
                new ExportHeader(
                        cluster,
                        Optional.of(history),
                        keyspace,
                        state.map(keyspaceState -> keyspaceState.keyspace().id()).orElse(0L),
                        count,
                        partition,
                        prefix,
                        now.revision());
    }

    private Header readHeader(Bytes prefix) {
        return client.range(RangeQuery.prefix(prefix).keysOnly().limitedTo(1)).header();
    }

    /**
     * Whether all keys are read at a single revision. False for a quorum keyspace, which has no
     * revisions, and across partitions, which each have their own.
     */
    boolean hasRevision() {
        return !isOfRing && partitions.isEmpty();
    }

    long revision() {
        return head.revision();
    }

    /** How many keys the export holds, including those that an interrupted earlier run wrote. */
    long keys() {
        return keysBefore + progress();
    }

    /** How many keys this run has written. */
    long progress() {
        return progress.get();
    }

    /** How many keys this run has exported without knowing their remaining time to live. */
    long keysWithUnknownTtl() {
        return keysWithUnknownTtl;
    }

    void write(OutputStream out) throws IOException {
        var lines = new ExportWriter(out);
        lines.begin(head);
        lines.flush();
        finish(Bytes.EMPTY, lines);
    }

    boolean canContinue(PartialExport done) {
        ExportHeader begun = done.head();
        if (!head.hasSameSource(begun) || (isRevisionGiven && begun.revision() != head.revision()))
            return false;
        // Do not resume if the cluster's data was replaced since the export began: by a wipe,
        // restore, standby promotion or disaster recovery. hasSameSource detects a replacement from
        // the 'history' field in the file's header. Files from older releases lack that field, so
        // there are two more checks:
        // - An export without a single revision (a quorum keyspace, or several partitions) needs
        //   either the field or a cluster at epoch 0. Epoch 0 means that the cluster has never had
        //   a restore, promotion or recovery.
        // - An export at a single revision compares the file's last key with the cluster's copy.
        if (!hasRevision()) return begun.history().isPresent() || history.epoch() == 0;
        return done.keys() == 0 || hasLastKeyOf(done);
    }

    /**
     * Whether the last key of a partly written export file has the same value in the cluster, at
     * the export's revision. A mismatch means that the cluster was wiped and set up again under the
     * same cluster id.
     */
    private boolean hasLastKeyOf(PartialExport done) {
        try {
            return KeyCursor.atRevision(latest, done.head().revision())
                    .get(done.lastKey())
                    .kv()
                    .map(KeyValue::value)
                    .equals(Optional.of(done.lastValue()));
        } catch (KvException why) {
            if (why.reason() == Reason.FUTURE_REVISION) return false;
            throw why;
        }
    }

    void writeAfter(PartialExport done, OutputStream out) throws IOException {
        head = done.head();
        keysBefore = done.keys();
        finish(done.lastKey(), new ExportWriter(out));
    }

    private void finish(Bytes lastKey, ExportWriter lines) throws IOException {
        // At revision 0 nothing was ever written, so there is nothing to copy.
        if (head.revision() > 0 || !hasRevision()) copyAfter(lastKey, lines);
        if (isStale) {
            requireSameReplicas();
        } else {
            KeyspaceState now = latest.keyspaces().state(head.keyspace());
            KeyspaceHistory.requireId(now, head.keyspaceId(), "export");
            if (!hasRevision()) history.requireContinued(client, now, "export");
        }
        lines.end(keys());
        lines.flush();
    }

    /**
     * The final check of an export that reads with eventual consistency. Throws if the keyspace was
     * deleted and recreated during the export, which shows as a change in the ids of the groups
     * that store it. Also throws if a restore, standby promotion or disaster recovery might have
     * lost keys.
     */
    private void requireSameReplicas() {
        var now = KeyspaceHistory.of(client, readHeader(head.prefix()));
        if (now.group() != history.group()
                || (partitions.isPresent()
                        && !partitions.equals(client.keyspaces().partitioning(head.keyspace()))))
            throw new MoveException(
                    Why.KEYSPACE_NOT_FOUND, "the keyspace was deleted during the export");
        history.requireContinuedBy(now, "export");
    }

    /**
     * Copies the keys after {@code lastKey}. If {@link #hasRevision} is true, reads all keys at the
     * export's revision.
     */
    private void copyAfter(Bytes lastKey, ExportWriter lines) throws IOException {
        KvClient reader = hasRevision() ? KeyCursor.atRevision(latest, head.revision()) : client;
        Function<List<KeyValue>, List<Entry>> toEntries =
                isOfRing
                        ? Export::withSiblings
                        : partitions.isPresent()
                                ? this::withTtlsOfPartitions
                                : ttlLookup(latest, "");
        Bytes last = lastKey;
        try (var keys = new KeyCursor(reader, head.prefix(), lastKey)) {
            while (true) {
                List<Entry> page = keys.nextPage(toEntries);
                if (page.isEmpty()) return;
                last = copy(page, lines);
            }
        } catch (KvException why) {
            if (why.reason() != Reason.COMPACTED || hold.isEmpty()) throw why;
        }
        while (true) {
            List<KeyValue> page = hold.orElseThrow().page(head.revision(), head.prefix(), last);
            if (page.isEmpty()) return;
            last = copy(toEntries.apply(page), lines);
        }
    }

    /** Writes a page of entries to the export, and returns the page's last key. */
    private Bytes copy(List<Entry> page, ExportWriter lines) throws IOException {
        for (Entry entry : page) {
            if (entry.ttl() instanceof KeyTtl.Unknown) keysWithUnknownTtl++;
            lines.entry(entry);
        }
        lines.flush();
        progress.addAndGet(page.size());
        hold.ifPresent(HistoryHold::renewIfDue);
        return page.getLast().key();
    }

    @Override
    public void close() {
        hold.ifPresent(HistoryHold::close);
    }

    /** Adds TTLs to a page of keys from several partitions, by asking each key's partition. */
    private List<Entry> withTtlsOfPartitions(List<KeyValue> page) {
        return page.stream()
                .collect(Collectors.groupingBy(kv -> partitions.orElseThrow().of(kv.key())))
                .entrySet()
                .stream()
                .flatMap(part -> withTtls(part.getKey(), part.getValue()).stream())
                .sorted(Comparator.comparing(Entry::key))
                .toList();
    }

    /**
     * Looks up the TTLs of one partition's keys. The export file names each lease by partition
     * number and lease id, because leases of different partitions can have the same id.
     */
    private List<Entry> withTtls(int partition, List<KeyValue> kvs) {
        KvClient there = latest.partitionOf(kvs.getFirst().key());
        return ttlLookup(there, partition + "-").apply(kvs);
    }

    /**
     * Returns the function that adds TTLs to a page of keys. In an export that reads without a
     * leader (eventual consistency), leased keys get an unknown TTL, because only a leader knows a
     * lease's remaining time.
     */
    private Function<List<KeyValue>, List<Entry>> ttlLookup(KvClient group, String leasePrefix) {
        return isStale
                ? kvs -> withUnknownTtls(leasePrefix, kvs)
                : new ClusterTtlLookup(group, leasePrefix)::withTtls;
    }

    private static List<Entry> withUnknownTtls(String leasePrefix, List<KeyValue> kvs) {
        List<Entry> entries = new ArrayList<>();
        for (KeyValue kv : kvs) {
            KeyTtl ttl =
                    kv.lease() == 0 ? KeyTtl.ENDLESS : new KeyTtl.Unknown(leasePrefix + kv.lease());
            entries.add(new Entry(kv.key(), Optional.of(kv.value()), ttl));
        }
        return entries;
    }

    /**
     * Groups a page of a quorum (leaderless) keyspace by key. A key's siblings, its concurrent
     * values, are always in the same page.
     */
    private static List<Entry> withSiblings(List<KeyValue> page) {
        Map<Bytes, List<Entry>> keys = new LinkedHashMap<>();
        for (KeyValue kv : page) {
            KeyTtl ttl = kv.ttlMillis() == 0 ? KeyTtl.ENDLESS : new KeyTtl.Left(kv.ttlMillis(), "");
            keys.computeIfAbsent(kv.key(), _ -> new ArrayList<>())
                    .add(new Entry(kv.key(), Optional.of(kv.value()), ttl));
        }
        return keys.values().stream().map(Entry::of).toList();
    }
}
