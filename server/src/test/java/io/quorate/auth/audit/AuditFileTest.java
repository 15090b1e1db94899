package io.quorate.auth.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

@Timeout(120)
final class AuditFileTest {

    @TempDir Path directory;

    private static AuditLine line(String call) {
        return new AuditLine().text("call", call);
    }

    /** The lines without their times. */
    private static List<String> read(Path file) throws IOException {
        if (!Files.exists(file)) return List.of();
        return Files.readAllLines(file).stream()
                .map(line -> line.replaceFirst("\"time\":\"[-0-9]{10}T[0-9:.]{12}Z\",", ""))
                .toList();
    }

    private static void awaitOnly(Path file, String call) throws Exception {
        Await.until(
                call + " is written",
                () -> read(file).equals(List.of("{\"call\":\"" + call + "\"}")));
    }

    @Test
    void linesFollowTheNameThroughEachKindOfRotation() throws Exception {
        Path file = directory.resolve("audit");
        try (var audit = AuditFile.open(file)) {
            audit.add(line("first"));
            awaitOnly(file, "first");
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

            Files.move(file, directory.resolve("audit.1"));
            audit.add(line("renamed"));
            awaitOnly(file, "renamed");

            Files.move(file, directory.resolve("audit.2"));
            Files.createFile(file);
            audit.add(line("created"));
            awaitOnly(file, "created");

            Files.write(file, new byte[0]);
            audit.add(line("truncated"));
            awaitOnly(file, "truncated");
            assertEquals(0, audit.lost());
        }
    }

    @Test
    void linesWaitWhileTheFileFailsAndTheRestIsCounted() throws Exception {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Path file = logs.resolve("audit");
        try (var audit =
                new AuditFile(file, 2 * (line("a").json().length() + 1), System::nanoTime)) {
            Files.move(logs, directory.resolve("gone"));
            audit.add(line("a"));
            Await.until("the write has failed", () -> !audit.isWritable());
            for (String call : List.of("b", "c", "d", "e")) audit.add(line(call));
            assertEquals(2, audit.lost());

            Files.createDirectory(logs);
            List<String> all =
                    List.of(
                            "{\"call\":\"a\"}",
                            "{\"call\":\"b\"}",
                            "{\"call\":\"c\"}",
                            "{\"lost\":2}");
            Await.until("it works again", () -> audit.isWritable() && read(file).equals(all));
        }
    }

    @Test
    void halfALineSpoilsNoOtherAndClosingWritesTheRest() throws Exception {
        Path file = Files.writeString(directory.resolve("audit"), "{\"ti");
        try (var audit = AuditFile.open(file)) {
            audit.add(line("next"));
        }
        assertEquals(List.of("{\"ti", "{\"call\":\"next\"}"), read(file));
    }

    @Test
    void aFileThatCannotBeOpenedIsNamedWithTheCause() {
        Path file = directory.resolve("missing/audit");
        assertEquals(
                "cannot open the audit log " + file + ": its directory does not exist",
                assertThrows(IOException.class, () -> AuditFile.open(file)).getMessage());
        assertEquals(
                "cannot open the audit log " + directory + ": Is a directory",
                assertThrows(IOException.class, () -> AuditFile.open(directory)).getMessage());
    }

    /** The file's lock keeps its writer waiting, as a slow disk would. */
    @Test
    void aLogIsNotWritableWhileItsWriterStallsOrItsQueueIsOverHalfFull() throws IOException {
        var nanos = new AtomicLong();
        int lineBytes = line("a").json().length() + 1;
        try (var audit = new AuditFile(directory.resolve("audit"), 2 * lineBytes, nanos::get)) {
            synchronized (audit) {
                nanos.set(Duration.ofHours(1).toNanos());
                assertTrue(audit.isWritable(), "an idle log does not stall");
                audit.add(line("a"));
                assertTrue(audit.isWritable());
                long queuedNanos = nanos.getAndAdd(Duration.ofSeconds(6).toNanos());
                assertFalse(audit.isWritable());

                nanos.set(queuedNanos);
                audit.add(line("b"));
                assertFalse(audit.isWritable());
            }
        }
    }

    @Test
    void aGapIsReportedInItsPlaceAndLinesBeyondOneBatchAreAllWritten() throws Exception {
        Path file = directory.resolve("audit");
        String large = "x".repeat(100_000);
        try (var audit = AuditFile.open(file)) {
            audit.lose(1);
            Await.until("the gap is reported", () -> read(file).equals(List.of("{\"lost\":1}")));

            synchronized (audit) {
                audit.lose(2);
                for (int i = 0; i < 3; i++) audit.add(line(large));
            }

            Await.until("all lines are written", () -> read(file).size() == 5);
            assertEquals("{\"lost\":2}", read(file).get(1));
        }
    }
}
