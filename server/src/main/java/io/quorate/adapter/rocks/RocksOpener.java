package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;

import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Opens a directory as a store, or explains why that fails. */
final class RocksOpener {

    /**
     * The file in which RocksDB keeps the name of its current manifest. Without it there is no
     * database.
     */
    private static final String CURRENT = "CURRENT";

    private RocksOpener() {}

    static RocksStore open(Path directory, RocksBudget budget, StoreListener listener)
            throws StoreOpenException {
        RocksDB.loadLibrary();
        boolean isNew = !exists(directory);
        if (!isNew) requireKnownFamilies(directory);
        RocksStore store = open(directory, budget, listener, RocksDB::open);
        store.ensureFormat();
        budget.scheduleCompaction(store);
        return store;
    }

    /** Opens an existing database for reads only, without writes, flushes and compactions. */
    static RocksStore openToRead(Path directory, RocksBudget budget) throws StoreOpenException {
        RocksDB.loadLibrary();
        requireKnownFamilies(directory);
        return open(directory, budget, StoreListener.NONE, RocksDB::openReadOnly);
    }

    private interface OpenFunction {
        RocksDB open(
                DBOptions options,
                String path,
                List<ColumnFamilyDescriptor> families,
                List<ColumnFamilyHandle> handles)
                throws RocksDBException;
    }

    private static RocksStore open(
            Path directory, RocksBudget budget, StoreListener listener, OpenFunction openFunction)
            throws StoreOpenException {
        RocksTuning tuning = new RocksTuning(budget);
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        for (ColumnFamily family : ColumnFamily.values()) {
            families.add(new ColumnFamilyDescriptor(name(family), tuning.family(family)));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        DBOptions options = tuning.database();
        RocksDB db;
        try {
            db = openFunction.open(options, directory.toString(), families, handles);
        } catch (RocksDBException failure) {
            tuning.close();
            throw openFailure(directory, failure);
        }
        RocksStore store =
                new RocksStore(db, tuning, handles.toArray(new ColumnFamilyHandle[0]), listener);
        boolean isKnown = false;
        try {
            requireKnownFormat(directory, store);
            isKnown = true;
        } finally {
            if (!isKnown) store.close();
        }
        budget.opened(store, directory, options.maxOpenFiles());
        return store;
    }

    /** RocksDB requires that the first family is its default one. */
    private static byte[] name(ColumnFamily family) {
        if (family == ColumnFamily.META) return RocksDB.DEFAULT_COLUMN_FAMILY;
        return family.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
    }

    /** Whether there is a database. If there are files but no CURRENT, the database is corrupt. */
    private static boolean exists(Path directory) throws StoreOpenException {
        try {
            Files.createDirectories(directory);
            if (Files.exists(directory.resolve(CURRENT))) return true;
            try (var files = Files.list(directory)) {
                Optional<String> orphan =
                        files.map(file -> file.getFileName().toString())
                                .filter(name -> name.startsWith("MANIFEST-"))
                                .findFirst();
                if (orphan.isEmpty()) return false;
                throw new StoreOpenException(
                        directory,
                        "it has a " + orphan.get() + ", and " + CURRENT + " is missing",
                        null);
            }
        } catch (StoreOpenException known) {
            throw known;
        } catch (IOException failure) {
            throw new StoreOpenException(directory, failure.toString(), failure);
        }
    }

    private static void requireKnownFamilies(Path directory) throws StoreOpenException {
        List<byte[]> known = Arrays.stream(ColumnFamily.values()).map(RocksOpener::name).toList();
        List<byte[]> found;
        try (Options options = new Options()) {
            found = RocksDB.listColumnFamilies(options, directory.toString());
        } catch (RocksDBException failure) {
            throw openFailure(directory, failure);
        }
        for (byte[] name : found) {
            if (known.stream().anyMatch(family -> Arrays.equals(family, name))) continue;
            String shown = new String(name, StandardCharsets.UTF_8);
            throw new StoreOpenException(directory, "unknown family " + shown, null);
        }
    }

    private static void requireKnownFormat(Path directory, RocksStore store)
            throws StoreOpenException {
        Optional<Bytes> row = store.get(ColumnFamily.META, RowLayout.FORMAT_KEY);
        if (row.isEmpty()) return;
        int format = RowLayout.format(row.get());
        if (format <= RowLayout.FORMAT) return;
        throw new StoreOpenException(
                directory,
                "it has format "
                        + format
                        + ", and this release reads up to format "
                        + RowLayout.FORMAT,
                null);
    }

    private static StoreOpenException openFailure(Path directory, RocksDBException failure) {
        return new StoreOpenException(directory, failure.getMessage(), failure);
    }
}
