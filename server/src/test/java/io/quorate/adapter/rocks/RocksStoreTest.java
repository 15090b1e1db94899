package io.quorate.adapter.rocks;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreContract;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The store on RocksDB keeps the contract, and says clearly why it cannot be opened. */
class RocksStoreTest extends StoreContract {

    @TempDir Path directory;

    @Override
    protected Store open() {
        try {
            RocksStore opened = TestStores.open(directory);
            opened.addValues();
            return opened;
        } catch (StoreOpenException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Nothing is flushed by closing, so this is what a crash leaves. */
    @Override
    protected Store crash(Store crashed) {
        crashed.close();
        return open();
    }

    @Override
    protected void stall(Store stalled) {
        RocksStalls.stall((RocksStore) stalled);
    }

    @Override
    protected void unstall(Store stalled) {
        RocksStalls.unstall((RocksStore) stalled);
    }

    @Test
    void saysThatAnotherHasItOpen() {
        assertRefused("/LOCK");
    }

    @Test
    void saysThatItIsNewer() {
        StoreBatch batch = store.batch();
        batch.put(ColumnFamily.META, RowLayout.FORMAT_KEY, RowLayout.varint(RowLayout.FORMAT + 1));
        store.write(batch);
        store.flush();
        store.close();
        assertRefused("this release reads up to format");
    }

    @Test
    void saysThatItIsCorruptWithoutItsCurrentFile() throws IOException {
        store.close();
        Files.delete(directory.resolve("CURRENT"));
        assertRefused("CURRENT is missing");
    }

    @Test
    void saysThatItIsCorruptWithoutOneOfItsTables() throws IOException {
        put(ColumnFamily.LATEST, "a", "1");
        store.flush();
        store.close();
        try (var files = Files.list(directory)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".sst")).toList()) {
                Files.delete(file);
            }
        }
        assertRefused(".sst");
    }

    /** The lines of this test's store. Other tests run at the same time, and share the logger. */
    private List<ILoggingEvent> loggedDuring(Executable action) {
        var logger = (Logger) LoggerFactory.getLogger(RocksLogger.class);
        var lines = new ConcurrentLinkedQueue<ILoggingEvent>();
        var appender =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent line) {
                        lines.add(line);
                    }
                };
        appender.start();
        logger.addAppender(appender);
        try {
            assertDoesNotThrow(action);
        } finally {
            logger.detachAppender(appender);
        }
        return lines.stream()
                .filter(line -> line.getFormattedMessage().contains(directory.toString()))
                .toList();
    }

    @Test
    void theCheckOfASoundStoreWarnsOfNothing() {
        put(ColumnFamily.LATEST, "a", "1");
        store.flush();
        assertEquals(List.of(), loggedDuring(() -> ((RocksStore) store).whyCorrupt()));
    }

    @Test
    void whatRocksDbWarnsOfIsInTheNodesLogWithTheDirectory() {
        var lines = loggedDuring(this::saysThatItIsCorruptWithoutOneOfItsTables);
        // The rate of lines is limited by their format, which must be this store's own.
        assertTrue(
                lines.stream()
                        .filter(line -> line.getMessage().startsWith("RocksDB in " + directory))
                        .anyMatch(line -> line.getFormattedMessage().contains(".sst")),
                lines::toString);
    }

    @Test
    void saysThatItIsNoDirectory() throws IOException {
        store.close();
        Path file = Files.write(directory.resolve("file"), Bytes.utf8("x").toArray());
        directory = file;
        assertRefused("FileAlreadyExistsException");
    }

    private void assertRefused(String part) {
        var refused = assertThrows(StoreOpenException.class, () -> TestStores.open(directory));
        assertTrue(refused.getMessage().contains(part), refused.getMessage());
    }
}
