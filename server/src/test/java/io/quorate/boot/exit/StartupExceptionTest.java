package io.quorate.boot.exit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Why a node cannot start, where Java's own message is only a path. */
final class StartupExceptionTest {

    private static String message(Executable operation) {
        return new StartupException(assertThrows(IOException.class, operation)).getMessage();
    }

    @Test
    void aFailedFileOperationNamesTheFileAndTheCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("roster");
        assertEquals(file + ": there is no such file", message(() -> Files.size(file)));
        Files.createFile(file);
        assertEquals(file + ": it exists already", message(() -> Files.createFile(file)));
        assertEquals(
                directory + ": the directory is not empty", message(() -> Files.delete(directory)));
    }

    /** No permission stops root, as whom the tests may run. */
    @Test
    void aDeniedAccessNamesTheWayOut() {
        assertEquals(
                "/data/ties: permission denied; check its owner and mode against the user who runs"
                        + " kvd",
                new StartupException(new AccessDeniedException("/data/ties")).getMessage());
    }

    @Test
    void aFailureWithoutAMessageIsNamedByItsKind() {
        assertEquals("EOFException", new StartupException(new EOFException()).getMessage());
    }
}
