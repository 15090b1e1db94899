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
    private final Process transferee;

    /** Makes a directory where this JVM keeps its temporary files. */
    TemporaryDirectory() {
        try {
            path = Files.createTempDirectory("quorate-test-");
        } catch (IOException cannotMake) {
            throw new UncheckedIOException(cannotMake);
        }
        transferee = Orphans.atTheEnd(DELETE, path.toString());
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        try {
            transferee.getOutputStream().close();
        } catch (IOException cannotClose) {
            throw new UncheckedIOException(cannotClose);
        }
        transferee.onExit().join();
    }
}
