package io.quorate.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.LoadResponse;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.SavedLease;
import io.quorate.wire.KeyspaceFile;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Copies another store into a keyspace, with its revisions and leases. Call {@link #merge}, then
 * {@link #apply} for later changes, then {@link #leases} and {@link #finish}. Each step may be
 * repeated, also by another process, and throws a {@link KvException} if it fails. Not thread-safe.
 * Made by {@link Keyspaces#beginLoad} and {@link Keyspaces#continueLoad}.
 */
public final class KeyspaceLoader {

    /** The most bytes of one step, unless a single key and value have more. */
    private static final int STEP_BYTES_MAX = 1 << 20;

    /** The most keys, events or leases of one step. */
    private static final int STEP_ITEMS_MAX = 1024;

    /** The time of a lease that a key names and the source no longer has. */
    private static final Duration ENDED_LEASE_TTL = Duration.ofSeconds(2);

    /**
     * A change at the source, after the base revision.
     *
     * @param kv its key, value, lease and mod revision count; version 0 is a delete
     * @param position its place among the changes of its revision, from 0 on
     */
    public record Event(KeyValue kv, int position) {}

    /**
     * The result of a pass over all keys.
     *
     * @param keys how many keys the source has
     * @param differences how many keys were missing, extra or different in the keyspace
     */
    public record Comparison(long keys, long differences) {}

    private record Step(Header header, int done) implements CallResult {}

    private final KvClient client;
    private final String source;
    private final long baseRevision;

    /** The leases that keys named in the last pass. */
    private final Set<Long> named = new HashSet<>();

    private final Set<Long> loaded = new HashSet<>();

    /** The client names the keyspace and its group, so a new keyspace of that name is safe. */
    KeyspaceLoader(KvClient client, String source, long baseRevision) {
        this.client = client;
        this.source = source;
        this.baseRevision = baseRevision;
    }

    /** The source's revision at which the keys are copied. */
    public long baseRevision() {
        return baseRevision;
    }

    void begin() {
        send(request().setBegin(LoadRequest.Begin.getDefaultInstance()));
    }

    /**
     * Makes the keyspace equal to the source at the base revision. Only differences are sent.
     *
     * @param keys all keys of the source, in ascending order
     */
    public Comparison merge(Iterator<KeyValue> keys) {
        var batch =
                new Batch<io.quorate.v1.KeyValue>(
                        kvs -> request().setKeys(LoadRequest.Keys.newBuilder().addAllKvs(kvs)));
        Comparison result = differences(keys, batch::add);
        batch.flush();
        return result;
    }

    /**
     * Like {@link #merge} and {@link #leases}, from a file of {@link Keyspaces#save}. The stream is
     * not closed.
     *
     * @param afterKey runs for each key that is read
     * @return the file's SHA-256, in hex
     * @throws IOException also if the file is damaged, which may show only after keys were stored
     */
    public String mergeFile(InputStream file, Runnable afterKey) throws IOException {
        return mergeFile(file, afterKey, "");
    }

    /**
     * Like {@link #mergeFile(InputStream, Runnable)}. A lease belongs to the user of its saved
     * name.
     *
     * @param defaultUser gets each lease whose user this cluster lacks, or that the file does not
     *     name, as one of 0.4.0. If empty, the former are only root's, and the latter everybody's
     */
    public String mergeFile(InputStream file, Runnable afterKey, String defaultUser)
            throws IOException {
        var reader = new KeyspaceFile.Reader(file);
        var keys = new FileKeys(reader, afterKey);
        try {
            merge(keys);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
        store(keys.leases(), defaultUser);
        return reader.check().hash();
    }

    /**
     * Compares the keyspace with the source, and changes nothing.
     *
     * @param keys all keys of the source at the last applied revision, in ascending order
     */
    public Comparison compare(Iterator<KeyValue> keys) {
        return differences(keys, difference -> {});
    }

    /**
     * The keys that the keyspace has so far, in ascending order. They are read a page at a time.
     */
    public Iterator<KeyValue> keys() {
        var held = new HeldKeys(new KeyspaceDump(client));
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return held.hasNext();
            }

            @Override
            public KeyValue next() {
                if (!hasNext()) throw new NoSuchElementException();
                return Wire.keyValue(held.next());
            }
        };
    }

    /** Passes on each key that must be stored, or removed if its version is 0. */
    private Comparison differences(Iterator<KeyValue> keys, Consumer<io.quorate.v1.KeyValue> sink) {
        named.clear();
        var held = new HeldKeys(new KeyspaceDump(client));
        long count = 0;
        long differences = 0;
        Bytes previous = Bytes.EMPTY;
        for (; keys.hasNext(); count++) {
            KeyValue wanted = keys.next();
            if (wanted.key().compareTo(previous) <= 0)
                throw KvException.invalid("the source's keys must ascend");
            previous = wanted.key();
            if (wanted.lease() != 0) named.add(wanted.lease());
            for (; held.hasNext() && held.nextKey().compareTo(wanted.key()) < 0; differences++)
                sink.accept(removal(held.next()));
            io.quorate.v1.KeyValue kv = wire(wanted);
            boolean isHeld = held.hasNext() && held.nextKey().equals(wanted.key());
            if (isHeld && held.next().equals(kv)) continue;
            sink.accept(kv);
            differences++;
        }
        for (; held.hasNext(); differences++) sink.accept(removal(held.next()));
        return new Comparison(count, differences);
    }

    /**
     * Applies changes, each under its own revision. Those that the keyspace has are skipped.
     *
     * @param events ascending by revision and position
     * @throws KvException with {@code INVALID} if an event does not fit the keyspace's keys
     */
    public void apply(List<Event> events) {
        var batch =
                new Batch<LoadRequest.Event>(some ->
                        request().setEvents(LoadRequest.Events.newBuilder().addAllEvents(some)));
        for (Event event : events)
            batch.add(
                    LoadRequest.Event.newBuilder()
                            .setKv(wire(event.kv()))
                            .setPosition(event.position())
                            .build());
        batch.flush();
    }

    /** Stores leases by id, with their granted times. None expires before {@link #finish}. */
    public void leases(Map<Long, Duration> granted) {
        List<SavedLease> all = new ArrayList<>();
        granted.forEach((id, ttl) ->
                all.add(SavedLease.newBuilder().setId(id).setTtlMs(ttl.toMillis()).build()));
        store(all, "");
    }

    private void store(List<SavedLease> leases, String defaultUser) {
        var batch =
                new Batch<SavedLease>(some ->
                        request()
                                .setLeases(
                                        LoadRequest.Leases.newBuilder()
                                                .addAllLeases(some)
                                                .setDefaultUser(defaultUser)));
        leases.forEach(batch::add);
        batch.flush();
        leases.forEach(lease -> loaded.add(lease.getId()));
    }

    /**
     * Opens the keyspace, with a jump of revisions. A lease that a key named in the last {@link
     * #merge} or {@link #compare}, and that was not stored, gets two seconds.
     *
     * @param revision the last revision of the source
     * @return the keyspace's revision after the jump
     */
    public long finish(long revision) {
        var ended = new HashMap<Long, Duration>();
        for (long lease : named) if (!loaded.contains(lease)) ended.put(lease, ENDED_LEASE_TTL);
        leases(ended);
        var finish = LoadRequest.Finish.newBuilder().setRevision(revision);
        return send(request().setFinish(finish)).header().revision();
    }

    private LoadRequest.Builder request() {
        return LoadRequest.newBuilder()
                .setContext(client.options().place())
                .setSource(source)
                .setBaseRevision(baseRevision);
    }

    private Step send(LoadRequest.Builder step) {
        var method = LoadingGrpc.getLoadMethod();
        return client.calls
                .request(CallKind.WRITE_ONCE, method, step.build(), KeyspaceLoader::step)
                .await();
    }

    private static Step step(LoadResponse response) {
        return new Step(Wire.header(response.getHeader()), response.getDone());
    }

    private static io.quorate.v1.KeyValue wire(KeyValue kv) {
        return io.quorate.v1.KeyValue.newBuilder()
                .setKey(kv.key().byteString())
                .setValue(kv.value().byteString())
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setLease(kv.lease())
                .build();
    }

    private static io.quorate.v1.KeyValue removal(io.quorate.v1.KeyValue held) {
        return io.quorate.v1.KeyValue.newBuilder().setKey(held.getKey()).build();
    }

    /** Collects the items of a step, and sends them until the cluster has done all. */
    private final class Batch<T extends MessageLite> {
        private final Function<List<T>, LoadRequest.Builder> step;
        private final List<T> items = new ArrayList<>();
        private long bytes;

        Batch(Function<List<T>, LoadRequest.Builder> step) {
            this.step = step;
        }

        void add(T item) {
            if (items.size() == STEP_ITEMS_MAX || bytes + item.getSerializedSize() > STEP_BYTES_MAX)
                flush();
            items.add(item);
            bytes += item.getSerializedSize();
        }

        void flush() {
            while (!items.isEmpty()) {
                int done = send(step.apply(items)).done();
                if (done < 1 || done > items.size())
                    throw KvException.notDone(
                            Reason.PROTOCOL_BROKEN,
                            "a step did " + done + " of " + items.size() + " items");
                items.subList(0, done).clear();
            }
            bytes = 0;
        }
    }

    /** The keys that the keyspace holds now. A merge writes only before the next of them. */
    private static final class HeldKeys {
        private final KeyspaceDump dump;
        private KeyspaceDump.Page page;
        private int next;

        HeldKeys(KeyspaceDump dump) {
            this.dump = dump;
            this.page = dump.page(0, ByteString.EMPTY);
        }

        boolean hasNext() {
            if (next == page.kvs().size() && page.more()) {
                page = dump.page(0, page.lastKey());
                next = 0;
            }
            return next < page.kvs().size();
        }

        Bytes nextKey() {
            return Bytes.of(page.kvs().get(next).getKey());
        }

        io.quorate.v1.KeyValue next() {
            return page.kvs().get(next++);
        }
    }
}
