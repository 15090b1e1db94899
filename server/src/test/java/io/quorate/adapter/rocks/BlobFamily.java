package io.quorate.adapter.rocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The column family for large values, as a test sees it from outside a running node. A store
 * creates the family in the background after its first large value, and writes no blob file before.
 */
public final class BlobFamily {

    private BlobFamily() {}

    /** Whether the store below this directory puts its next large value into a blob file. */
    public static boolean isReady(Path store) {
        // RocksDB lists the family in a file before the thread that creates the family has ended.
        return isListed(store)
                && Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals(RocksStore.VALUES_THREAD));
    }

    private static boolean isListed(Path store) {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches("OPTIONS-[0-9]+")
                        && Files.readString(file).contains("\"values\"")) return true;
            }
            return false;
        } catch (IOException | UncheckedIOException replacedMeanwhile) {
            return false;
        }
    }
}
