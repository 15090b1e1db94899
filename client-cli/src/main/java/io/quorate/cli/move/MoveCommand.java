package io.quorate.cli.move;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Json;
import io.quorate.client.Bytes;
import io.quorate.client.KvException;
import io.quorate.client.core.Outcome;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The base class of {@code kvctl export}, {@code import} and {@code rewind}. Holds the option that
 * selects the keys, and the code that reports speed and failures.
 */
abstract class MoveCommand extends KeyspaceScopedCommand {

    /** The file name that means standard input or output. */
    static final Path STANDARD_STREAM = Path.of("-");

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Only the keys that begin with PREFIX. Default: all keys")
    private String prefix = "";

    private final long startNanos = System.nanoTime();

    final Bytes prefix() {
        return bytes(prefix);
    }

    final String keyspace() {
        String name = globals().keyspace();
        return name.isEmpty() ? "default" : name;
    }

    /** Writes a line to standard error. On a terminal it overwrites the progress line. */
    final void printToStderr(String line) {
        clearProgressLine();
        streams().error(line);
    }

    private void clearProgressLine() {
        if (streams().errIsTerminal()) streams().err().print("\r\u001b[K");
    }

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }

    /** Formats this run's duration, and its rate for the given number of keys. */
    final String rate(long keys) {
        double seconds = seconds();
        return String.format(Locale.ROOT, "in %.1f s (%.0f/s)", seconds, keys / seconds);
    }

    final Json rate(Json json, long keys) {
        double seconds = seconds();
        return json.field("seconds", seconds, 3).field("per_second", keys / seconds, 1);
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /**
     * Reports a failure, and returns the exit code.
     *
     * @param outcome UNKNOWN if the command may have changed some keys before it failed
     * @param state text for the error message: how far the command got, and what the user should do
     *     next
     */
    final int failed(Exception failure, Outcome outcome, String state) {
        Cause cause = Cause.of(failure);
        clearProgressLine();
        printError(cause.reason(), outcome, cause.words() + "; " + state);
        if (outcome == Outcome.UNKNOWN) return ExitCode.OUTCOME_UNKNOWN;
        return wasInterrupted() ? Interruption.EXIT_CODE : cause.exitCode();
    }

    /**
     * The cause of a failure.
     *
     * @param reason the error's name, for scripts
     * @param words the error's message
     * @param exitCode the exit code to use if the command changed no key
     */
    private record Cause(String reason, String words, int exitCode) {

        static Cause of(Exception failure) {
            return switch (failure) {
                case KvException why -> of(why);
                case MoveException why -> of(why);
                case IOException why ->
                        new Cause("FILE", FileErrors.message(why), ExitCode.BROKEN_STREAM);
                default -> throw new IllegalArgumentException(failure);
            };
        }

        private static Cause of(KvException why) {
            // Report an unknown outcome as UNREACHABLE, not as OUTCOME_UNKNOWN, because failed()
            // uses this exit code only if the command changed no key. Even a read can have an
            // unknown outcome: reading a lease's TTL goes through the consensus log.
            boolean isNotDone = why.outcome() == Outcome.NOT_DONE;
            int code = isNotDone ? ErrorMessages.exitCode(why) : ExitCode.UNREACHABLE;
            return new Cause(
                    ErrorMessages.reasonName(why.reason()), ErrorMessages.cause(why), code);
        }

        private static Cause of(MoveException why) {
            boolean isUnreachable = why.why() == Why.ETCD_UNREACHABLE;
            int code = isUnreachable ? ExitCode.UNREACHABLE : ExitCode.NOT_FOUND_OR_REFUSED;
            return new Cause(why.why().name(), why.getMessage(), code);
        }
    }
}
