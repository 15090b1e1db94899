package io.quorate.testkit;

import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory that is deleted when it is closed, or when this JVM ends, even if it is killed. */
final class TemporaryDirectory implements AutoCloseable {

    /** Deletes the directory, with one retry: a dying process may still create a file. */
    private static final String DELETE = "rm -rf -- \"$1\" || { sleep 1; rm -rf -- \"$1\"; }";

    private final Path path;
    private final Process cleaner;

    /** Creates a new directory in this JVM's temporary directory. */
    TemporaryDirectory() {
        try {
            path = Files.createTempDirectory("quorate-test-");
        } catch (IOException cannotMake) {
            throw new UncheckedIOException(cannotMake);
        }
        cleaner = Orphans.atTheEnd(DELETE, path.toString());
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        try {
            cleaner.getOutputStream().close();
        } catch (IOException cannotClose) {
            throw new UncheckedIOException(cannotClose);
        }
        cleaner.onExit().join();
    }
}
