package io.quorate.deploy.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Runs system commands, to inject faults and inspect processes. */
public final class SystemCommands {

    private SystemCommands() {}

    /** The exit code and output of a command. */
    private record Result(int code, String output) {}

    private static Result execute(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Result(process.waitFor(), output.strip());
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while it ran: " + command, stopped);
        }
    }

    /** Runs a command that must succeed, and returns its output. */
    public static String run(List<String> command) {
        Result result = execute(command);
        if (result.code() == 0) return result.output();
        throw new AssertionError(
                String.join(" ", command) + ": exit code " + result.code() + " " + result.output());
    }

    /** The same. */
    public static String run(String... command) {
        return run(List.of(command));
    }

    /** Runs a command that must fail, and returns its output. */
    public static String fails(List<String> command) {
        Result result = execute(command);
        if (result.code() != 0) return result.output();
        throw new AssertionError(String.join(" ", command) + " succeeded: " + result.output());
    }

    /** Runs a command, and returns whether it exists and succeeded. */
    public static boolean succeeds(List<String> command) {
        try {
            return execute(command).code() == 0;
        } catch (UncheckedIOException notInstalled) {
            return false;
        }
    }
}
