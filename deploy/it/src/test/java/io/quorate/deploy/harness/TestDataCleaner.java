package io.quorate.deploy.harness;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes the large data files of a test class that has passed, which would add up to 10 GB. Logs
 * stay, and so does everything of a class that has failed. JUnit registers it for all process
 * tests.
 */
public final class TestDataCleaner implements TestWatcher, AfterAllCallback {

    private static final long KEPT_BYTES_MAX = 256 << 10;
    private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();
    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    /** Adds a directory of the class that runs now. */
    static void register(Path directory) {
        DIRECTORIES.add(directory);
    }

    @Override
    public void testFailed(ExtensionContext context, Throwable cause) {
        HAS_FAILED.set(true);
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (!context.getEnclosingTestClasses().isEmpty()) return;
        List<Path> directories = List.copyOf(DIRECTORIES);
        DIRECTORIES.clear();
        if (HAS_FAILED.getAndSet(false) || context.getExecutionException().isPresent()) return;
        for (Path directory : directories) Files.walkFileTree(directory, new Deleter());
    }

    /** A process that is still ending may remove files meanwhile. */
    private static final class Deleter extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
            if (attributes.size() > KEPT_BYTES_MAX && !file.toString().endsWith(".log"))
                Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException cause) {
            return FileVisitResult.CONTINUE;
        }
    }
}
