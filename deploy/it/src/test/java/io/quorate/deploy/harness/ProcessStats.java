package io.quorate.deploy.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a running process takes of the machine. */
public final class ProcessStats {

    private static final Pattern GENERATION_USED =
            Pattern.compile("^(?:DefNew|Tenured) .* used ([0-9]+)K", Pattern.MULTILINE);

    /** A thread's line in /proc. Its times are the 12th and 13th field after the name. */
    private static final Pattern THREAD_STAT =
            Pattern.compile("\\((?<name>.*)\\)(?: \\S+){11} (?<user>\\d+) (?<system>\\d+)");

    /** The unit of the times in /proc. */
    private static final Duration TICK = Duration.ofMillis(10);

    private ProcessStats() {}

    /** Its processor time so far. */
    public static Duration cpu(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow(() -> new AssertionError("process " + pid + " has ended"));
    }

    /**
     * The total processor time of a process's threads whose names match the regex {@code names}.
     */
    public static Duration threadCpu(long pid, String names) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return TICK.multipliedBy(threads.mapToLong(thread -> ticks(thread, names)).sum());
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }

    private static long ticks(Path thread, String names) {
        try {
            Matcher stat = THREAD_STAT.matcher(Files.readString(thread.resolve("stat")));
            if (!stat.find() || !stat.group("name").matches(names)) return 0;
            return Long.parseLong(stat.group("user")) + Long.parseLong(stat.group("system"));
        } catch (IOException ended) {
            return 0;
        }
    }

    /** What a full collection leaves of a node's heap, in bytes. */
    public static long liveHeapBytes(Path jcmd, long pid) {
        SystemCommands.run(jcmd.toString(), Long.toString(pid), "GC.run");
        String heap = SystemCommands.run(jcmd.toString(), Long.toString(pid), "GC.heap_info");
        List<Long> used =
                GENERATION_USED
                        .matcher(heap)
                        .results()
                        .map(match -> Long.parseLong(match.group(1)))
                        .toList();
        if (used.size() != 2) throw new AssertionError("not the heap that was expected: " + heap);
        return (used.getFirst() + used.getLast()) << 10;
    }

    /** Its resident memory, in bytes. */
    public static long residentBytes(long pid) {
        return status(pid, "VmRSS") << 10;
    }

    /** How many threads it has, with those of native libraries. */
    public static long threads(long pid) {
        return status(pid, "Threads");
    }

    private static long status(long pid, String field) {
        var path = Path.of("/proc", Long.toString(pid), "status");
        try {
            for (String line : Files.readAllLines(path)) {
                if (line.startsWith(field + ":")) return Long.parseLong(line.replaceAll("\\D", ""));
            }
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
        throw new AssertionError("no " + field + " in " + path);
    }
}
