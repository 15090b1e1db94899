package io.quorate.mutants;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A process that searches for a planted bug, until it reports a failure, ends or times out. It
 * lives for seconds, so its compiler does not optimise much: that halves its time.
 */
final class FinderProcess {

    private static final List<String> JVM =
            List.of(
                    "-Xmx1g",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Xshare:auto",
                    "-XX:-UsePerfData",
                    "--enable-native-access=ALL-UNNAMED");

    private final Process process;
    private final String marker;
    private volatile Optional<String> found = Optional.empty();

    private FinderProcess(Process process, String marker) {
        this.process = process;
        this.marker = marker;
    }

    /**
     * Runs a program to its first line that begins with a marker.
     *
     * @param directory the working directory
     * @param arguments of the virtual machine and the program: options, class, its arguments
     * @return that line, without the marker; empty if there was none, or none within the time
     */
    static Optional<String> firstLine(
            String marker,
            Duration timeout,
            Path directory,
            String classPath,
            List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM);
        command.addAll(List.of("-cp", classPath));
        command.addAll(arguments);
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        var finder = new FinderProcess(process, marker);
        Thread reader = Thread.ofPlatform().daemon().start(finder::read);
        boolean isOver = reader.join(timeout);
        process.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
        if (!isOver) System.out.println("took more than " + timeout.toSeconds() + " s");
        return finder.found;
    }

    private void read() {
        try (var lines =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.startsWith(marker)) continue;
                found = Optional.of(line.substring(marker.length()));
                return;
            }
        } catch (IOException e) {
            System.out.println("its output broke off: " + e.getMessage());
        }
    }
}
