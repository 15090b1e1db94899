package io.quorate.cli.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Fence;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** What ends with a lock: not the command alone. */
@Timeout(60)
@Tag("slow")
final class ChildProcessTest {

    private static final Duration LONG = Duration.ofSeconds(50);

    @TempDir private Path directory;
    private final List<ProcessHandle> known = new ArrayList<>();

    @AfterEach
    void killAll() {
        known.forEach(ProcessHandle::destroyForcibly);
    }

    private static Fence fence(String key) {
        return new Fence("", Bytes.utf8(key), 7);
    }

    private ChildProcess started(String key, String script) throws IOException {
        var command = List.of("sh", "-c", "cd " + directory + "; " + script);
        var work = ChildProcess.start(command, fence(key), Redirect.INHERIT);
        known.add(work.command().toHandle());
        return work;
    }

    /** Waits for the process that writes its id to a file. */
    private ProcessHandle process(String file) throws IOException {
        Path path = directory.resolve(file);
        while (!Files.exists(path) || !Files.readString(path).endsWith("\n")) {
            LockSupport.parkNanos(1_000_000);
        }
        long pid = Long.parseLong(Files.readString(path).strip());
        ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
        known.add(process);
        return process;
    }

    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    @Test
    void allThatACommandHasStartedEndsWithIt() throws IOException {
        ChildProcess work =
                started(
                        "all",
                        "sh -c 'echo $$ > child; exec sleep 300' & "
                                + "(sh -c 'echo $$ > orphan; exec sleep 300' &); "
                                + "(setsid sh -c 'echo $$ > daemon; exec sleep 300' &); "
                                + "wait; sh -c 'echo $$ > next; exec sleep 300'");
        List<ProcessHandle> all = List.of(process("child"), process("orphan"), process("daemon"));
        work.terminate(LONG);
        assertFalse(work.command().isAlive());
        for (ProcessHandle each : all) assertFalse(runs(each), each.info().toString());
        assertFalse(Files.exists(directory.resolve("next")), "the shell was told too");
    }

    @Test
    void aProcessThatIgnoresSigtermIsKilledAfterTheGrace() throws IOException {
        ChildProcess work =
                started(
                        "deaf",
                        "trap '' TERM; sh -c 'echo $$ > deaf; while :; do sleep 0.1; done' & wait");
        ProcessHandle deaf = process("deaf");
        work.terminate(Duration.ofMillis(100));
        assertFalse(runs(deaf));
        assertEquals(128 + 9, work.command().onExit().join().exitValue());
    }

    @Test
    void whatRunsUnderAnotherLockIsLeftAlone() throws IOException {
        ChildProcess other = started("other", "echo $$ > other; exec sleep 300");
        ProcessHandle stays = process("other");
        started("mine", "exec sleep 300").terminate(LONG);
        assertTrue(runs(stays));
        other.terminate(LONG);
        assertFalse(runs(stays));
    }
}
