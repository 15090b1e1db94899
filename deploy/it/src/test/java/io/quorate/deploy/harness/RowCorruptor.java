package io.quorate.deploy.harness;

import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Corrupts a row in the store of a node that is down, in a way that RocksDB's checksums cannot
 * detect.
 */
public final class RowCorruptor {

    private RowCorruptor() {}

    /**
     * Flips the last byte of a live value.
     *
     * @param prefix what the value's key begins with
     */
    public static void flip(KvdNode node, String prefix) throws IOException, RocksDBException {
        flip(node.dataDir().resolve("store"), "latest", row -> row.contains(prefix));
    }

    /** Flips the last bit of the digest that the node has stored. */
    public static void flipDigest(KvdNode node) throws IOException, RocksDBException {
        flip(node.dataDir().resolve("store"), "default", "d"::equals);
    }

    /** The same in a further group. */
    public static void flipDigest(KvdNode node, int group) throws IOException, RocksDBException {
        flip(node.dataDir().resolve("groups/" + group), "default", "d"::equals);
    }

    /** Flips the last byte of a group's first live row. */
    public static void flipRow(KvdNode node, int group) throws IOException, RocksDBException {
        flip(node.dataDir().resolve("groups/" + group), "latest", _ -> true);
    }

    /** Changes a group's first value, and deletes the digest, so that no scrub finds the change. */
    public static void diverge(KvdNode node, int group) throws IOException, RocksDBException {
        edit(
                node.dataDir().resolve("groups/" + group),
                (db, handles) -> {
                    flip(db, find("latest", handles), _ -> true);
                    db.delete("d".getBytes(StandardCharsets.UTF_8));
                });
    }

    /**
     * The same for the value of a key, in the store below a directory. Returns false, and changes
     * nothing, unless that is a consensus group's store whose files have the key.
     */
    public static boolean diverge(Path states, String key) throws IOException, RocksDBException {
        byte[] digest = "d".getBytes(StandardCharsets.UTF_8);
        var isChanged = new AtomicBoolean();
        edit(
                states,
                (db, handles) -> {
                    if (db.get(digest) == null) return;
                    isChanged.set(tryFlip(db, find("latest", handles), row -> row.contains(key)));
                    if (isChanged.get()) db.delete(digest);
                });
        return isChanged.get();
    }

    private interface Edit {
        void apply(RocksDB db, List<ColumnFamilyHandle> handles) throws RocksDBException;
    }

    private static void flip(Path states, String family, Predicate<String> isTarget)
            throws IOException, RocksDBException {
        edit(states, (db, handles) -> flip(db, find(family, handles), isTarget));
    }

    private static void edit(Path states, Edit edit) throws IOException, RocksDBException {
        RocksDB.loadLibrary();
        String store = live(states).toString();
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        try (var options = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(options, store)) {
                families.add(new ColumnFamilyDescriptor(name));
            }
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (var options = new DBOptions();
                var flush = new FlushOptions();
                var db = RocksDB.open(options, store, families, handles)) {
            edit.apply(db, handles);
            db.flush(flush, handles);
            handles.forEach(ColumnFamilyHandle::close);
        }
    }

    private static Path live(Path store) throws IOException {
        try (Stream<Path> states = Files.list(store)) {
            return states.filter(state -> Files.exists(Path.of(state + ".live")))
                    .sorted()
                    .toList()
                    .getLast();
        }
    }

    private static ColumnFamilyHandle find(String family, List<ColumnFamilyHandle> handles)
            throws RocksDBException {
        for (ColumnFamilyHandle handle : handles) {
            if (new String(handle.getName(), StandardCharsets.UTF_8).equals(family)) return handle;
        }
        throw new AssertionError("there is no family " + family);
    }

    private static void flip(RocksDB db, ColumnFamilyHandle family, Predicate<String> isTarget)
            throws RocksDBException {
        if (!tryFlip(db, family, isTarget))
            throw new AssertionError("the row that is meant is not in the files of the store");
    }

    private static boolean tryFlip(
            RocksDB db, ColumnFamilyHandle family, Predicate<String> isTarget)
            throws RocksDBException {
        try (RocksIterator rows = db.newIterator(family)) {
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                if (!isTarget.test(new String(rows.key(), StandardCharsets.UTF_8))) continue;
                byte[] value = rows.value();
                value[value.length - 1] ^= 1;
                db.put(family, rows.key(), value);
                return true;
            }
        }
        return false;
    }
}
