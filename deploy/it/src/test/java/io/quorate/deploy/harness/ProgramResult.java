package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;

/**
 * The exit code and output of a program of the distribution.
 *
 * @param exitCode its exit code
 * @param out all of its standard output
 * @param err all of its standard error
 * @param took how long it ran
 */
public record ProgramResult(int exitCode, byte[] out, String err, Duration took) {

    /** Runs a program with these arguments and no standard input, for two minutes at most. */
    public static ProgramResult run(String program, String... arguments) {
        return RunningProgram.start(program, arguments).awaitEnd();
    }

    /** Runs a program with these variables added to its environment, and this standard input. */
    public static ProgramResult run(
            String program, Map<String, String> environment, byte[] input, String... arguments) {
        return RunningProgram.start(program, environment, input, arguments).awaitEnd();
    }

    /** Asserts the exit code, and returns this result. */
    public ProgramResult expect(int code) {
        assertEquals(code, exitCode, this::toString);
        return this;
    }

    /** Its standard output as text. */
    public String text() {
        return new String(out, UTF_8);
    }

    @Override
    public String toString() {
        return "exit code " + exitCode + " after " + took + "\nout: " + text() + "\nerr: " + err;
    }
}
