package io.quorate.deploy.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a running process takes of the machine. */
public final class ProcessStats {

    /** A row of jcmd's histogram: its rank, the count of objects, their bytes and their class. */
    private static final Pattern CLASS_ROW =
            Pattern.compile("^ *\\d+: +\\d+ +(?<bytes>\\d+) +(?<name>\\S+)", Pattern.MULTILINE);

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

    /**
     * The bytes of a node's objects after a full collection. The collector does not always close
     * the gaps between them, but fills those with objects of its own, which do not count.
     */
    public static long liveHeapBytes(Path jcmd, long pid) {
        String classes =
                SystemCommands.run(jcmd.toString(), Long.toString(pid), "GC.class_histogram");
        long bytes =
                CLASS_ROW
                        .matcher(classes)
                        .results()
                        .filter(row -> !row.group("name").contains("jdk.internal.vm.Filler"))
                        .mapToLong(row -> Long.parseLong(row.group("bytes")))
                        .sum();
        if (bytes == 0) throw new AssertionError("not a histogram of classes: " + classes);
        return bytes;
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
