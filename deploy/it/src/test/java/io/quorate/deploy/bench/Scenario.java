package io.quorate.deploy.bench;

import com.google.errorprone.annotations.FormatMethod;

import io.quorate.deploy.harness.Distribution;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * One measurement, with a directory for its nodes. The directory and the nodes end with the JVM.
 */
abstract class Scenario implements Callable<Integer> {

    /** Long timeouts, so that a busy machine changes no leader in a measurement. */
    static final List<String> PATIENT = List.of("--election-timeout=3s", "--heartbeat=300ms");

    private Path work;

    /** Prints the figures. A check that fails throws an {@link AssertionError}. */
    abstract void measure() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        Path temporary = Path.of(System.getenv().getOrDefault("TMPDIR", "/tmp"));
        work = Files.createTempDirectory(temporary, "quorate-bench.");
        Runtime.getRuntime().addShutdownHook(new Thread(this::cleanUp));
        check(
                !Files.getFileStore(work).type().equals("tmpfs"),
                work + " is in memory, where fsync means nothing; set TMPDIR");
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        if (load >= 1)
            System.err.printf(
                    "this machine is busy (load %.2f): the figures will say little%n", load);
        measure();
        return 0;
    }

    private void cleanUp() {
        List<ProcessHandle> children = ProcessHandle.current().children().toList();
        children.forEach(ProcessHandle::destroyForcibly);
        children.forEach(child -> child.onExit().join());
        Distribution.deleteTree(work);
    }

    /** A new, empty directory. */
    final Path directory() throws IOException {
        return Files.createTempDirectory(work, "cluster.");
    }

    /** Three ready nodes of this build, with the default timeouts. */
    final Cluster cluster() throws IOException {
        return Cluster.ofKvd(Distribution.home(), directory(), Cluster.ALL.size(), List.of());
    }

    /** The same with {@link #PATIENT} timeouts. */
    final Cluster patientCluster(String... flags) throws IOException {
        return patientCluster(Distribution.home(), flags);
    }

    /** The same of any distribution. */
    final Cluster patientCluster(Path home, String... flags) throws IOException {
        var all = new ArrayList<>(PATIENT);
        all.addAll(List.of(flags));
        return Cluster.ofKvd(home, directory(), Cluster.ALL.size(), all);
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) throw new AssertionError(otherwise);
    }

    /** Prints a line of results. */
    @FormatMethod
    static void print(String format, Object... values) {
        System.out.println(format.formatted(values));
    }

    /** Begins a table in Markdown. */
    static void printHead(String... titles) {
        print("%n| %s |%n%s|", String.join(" | ", titles), "|---".repeat(titles.length));
    }

    static void sleep(long seconds) throws InterruptedException {
        TimeUnit.SECONDS.sleep(seconds);
    }
}
