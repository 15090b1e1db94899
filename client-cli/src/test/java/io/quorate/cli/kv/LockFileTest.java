package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Processes that read a file and put another in its place, at once. */
final class LockFileTest {

    private static final int PROCESSES = 3;
    private static final int TIMES = 300;

    @TempDir private Path directory;

    @Test
    @Timeout(120)
    void noneLosesWhatAnotherHasWritten() throws IOException, InterruptedException {
        Path count = directory.resolve("count");
        Files.writeString(count, "0");
        Files.createFile(directory.resolve("count.lock")); // as one that was killed leaves it
        List<Process> counting = new ArrayList<>();
        for (int i = 0; i < PROCESSES; i++) {
            counting.add(
                    new ProcessBuilder(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-XX:TieredStopAtLevel=1",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    LockFileTest.class.getName(),
                                    count.toString())
                            .inheritIO()
                            .start());
        }
        for (Process each : counting) assertEquals(0, each.waitFor());
        assertEquals(PROCESSES * TIMES, Integer.parseInt(Files.readString(count)));
        assertFalse(Files.exists(directory.resolve("count.lock")));
    }

    /** Increments a counter in a file. */
    public static void main(String[] file) throws IOException {
        Path count = Path.of(file[0]);
        for (int i = 0; i < TIMES; i++) {
            try (var _ = LockFile.acquire(count)) {
                int next = Integer.parseInt(Files.readString(count)) + 1;
                Files.writeString(count, Integer.toString(next));
            }
        }
    }
}
