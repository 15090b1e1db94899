package io.quorate.deploy.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A program of the distribution that has been started. A {@code kvctl} has the same timeout as
 * {@link LongTimeoutClient}, unless its arguments name a timeout. Used by one thread.
 */
public final class RunningProgram {

    private static final Duration DEADLINE = Duration.ofSeconds(120);

    private final List<String> command;
    private final Process process;
    private final Path out;
    private final Path err;
    private final long startNanos = System.nanoTime();

    private RunningProgram(List<String> command, Map<String, String> environment)
            throws IOException {
        this.command = command;
        out = Files.createTempFile("quorate-it", ".out");
        err = Files.createTempFile("quorate-it", ".err");
        var builder = new ProcessBuilder(command);
        builder.redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().put("KVD_ENGINE", Distribution.engine());
        builder.environment().putAll(LongTimeoutClient.KVCTL_VARIABLES);
        builder.environment().putAll(TestCertificates.kvctlVariables());
        builder.environment().putAll(environment);
        process = builder.start();
    }

    /** Starts a program with these arguments and no standard input. */
    public static RunningProgram start(String program, String... arguments) {
        return start(program, Map.of(), new byte[0], arguments);
    }

    /**
     * Starts a program with these variables added to its environment, and this standard input; like
     * a terminal, this lets it receive SIGINT, which a shell's background jobs ignore.
     */
    public static RunningProgram start(
            String program, Map<String, String> environment, byte[] input, String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.add(Distribution.program(program).toString());
        command.addAll(List.of(arguments));
        try {
            var started = new RunningProgram(command, environment);
            try (var stdin = started.process.getOutputStream()) {
                stdin.write(input);
            }
            return started;
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** The complete lines that it has printed so far. */
    public List<String> printed() {
        try {
            String text = Files.readString(out);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Sends SIGINT, as Ctrl-C does. */
    public void interrupt() {
        try {
            new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted", stopped);
        }
    }

    /** Sends SIGTERM, as systemd and Docker do. */
    public void terminate() {
        process.destroy();
    }

    /** Waits for its end, for two minutes at most. */
    public ProgramResult awaitEnd() {
        return awaitEnd(DEADLINE);
    }

    public ProgramResult awaitEnd(Duration deadline) {
        try {
            boolean ended = process.waitFor(deadline.toSeconds(), TimeUnit.SECONDS);
            var took = Duration.ofNanos(System.nanoTime() - startNanos);
            if (!ended) {
                process.destroyForcibly().waitFor();
                throw new AssertionError(
                        command + " did not end in " + deadline + ":\n" + Files.readString(err));
            }
            return new ProgramResult(
                    process.exitValue(), Files.readAllBytes(out), Files.readString(err), took);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while it ran: " + command, stopped);
        } finally {
            delete();
        }
    }

    private void delete() {
        try {
            Files.delete(out);
            Files.delete(err);
        } catch (IOException cannotDelete) {
            throw new UncheckedIOException(cannotDelete);
        }
    }
}
