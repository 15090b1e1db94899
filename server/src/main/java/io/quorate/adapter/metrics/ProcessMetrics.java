package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The operating system's statistics of this process, under the standard Prometheus names. */
final class ProcessMetrics {

    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    private ProcessMetrics() {}

    static void register(Meters meters) {
        meters.gauge(
                "process.resident.memory.bytes",
                "Resident memory, native memory included",
                ProcessMetrics::residentBytes);
        meters.gauge("process.open.fds", "Open file descriptors", ProcessMetrics::openDescriptors);
        meters.gauge(
                "process.start.time.seconds",
                "When the process began, since the epoch",
                () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1_000.0);
        meters.counter(
                "process.cpu.seconds",
                "User and system time",
                Tags.empty(),
                ProcessMetrics::cpuSeconds);
    }

    /** The resident set size of this process; NaN if there is no /proc. */
    private static double residentBytes() {
        try (var lines = Files.lines(STATUS)) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> kilobytes(line) * 1024)
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException noProc) {
            return Double.NaN;
        }
    }

    private static double kilobytes(String line) {
        return Double.parseDouble(line.substring("VmRSS:".length()).replace("kB", "").strip());
    }

    private static double openDescriptors() {
        try (var descriptors = Files.list(DESCRIPTORS)) {
            return descriptors.count();
        } catch (IOException noProc) {
            return Double.NaN;
        }
    }

    private static double cpuSeconds() {
        Optional<Duration> used = ProcessHandle.current().info().totalCpuDuration();
        return used.map(time -> time.toNanos() / 1e9).orElse(Double.NaN);
    }
}
