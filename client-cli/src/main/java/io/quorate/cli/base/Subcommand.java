package io.quorate.cli.base;

import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumOptions;
import io.quorate.client.Transport;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;

import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A command that calls the cluster. This class opens a client and passes it to {@code run}. */
public abstract class Subcommand extends KvctlCommand {

    /** How often {@link #pollUntil} checks its condition. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Does the command's work, and returns the exit code. */
    protected abstract int run(KvClient client) throws IOException;

    @Override
    public Set<SharedOption> uses() {
        return SharedOption.ofRequests();
    }

    /**
     * The client's network transport. The default is Java NIO because it starts fastest, and
     * startup time matters most to a command that makes a single call.
     */
    protected Transport transport() {
        return Transport.NIO;
    }

    protected Batching batching() {
        return Batching.BY_LOAD;
    }

    /** The read and write quorums (R and W) and related options, for a Dynamo-style keyspace. */
    protected QuorumOptions quorum() {
        return QuorumOptions.DEFAULT;
    }

    private KvClient withQuorum(KvClient client) {
        if (quorum().equals(QuorumOptions.DEFAULT)) return client;
        return client.with(client.options().withQuorum(quorum()));
    }

    @Override
    public final Integer call() throws IOException {
        LibraryLogs.silence();
        Clients clients = context().clients;
        KvClient client = orUsageError(this::openClient);
        interruption().onInterrupt(clients::close);
        int code = run(withQuorum(client));
        streams().flush();
        clients.release();
        return code;
    }

    private KvClient openClient() {
        Clients.Settings settings = globals().settings(transport(), batching());
        return context().clients.open(settings, globals().requestOptions(uses()), streams());
    }

    /** Work that needs a client. */
    protected interface ClientTask<T> {
        T run(KvClient client) throws IOException;
    }

    /**
     * Closes the command's client, and runs a task with a new client. Opening the new client
     * rereads the certificate and credential files.
     */
    protected final <T> T withNewClient(ClientTask<T> task) throws IOException {
        context().clients.close();
        try {
            return task.run(openClient());
        } finally {
            context().clients.close();
        }
    }

    /** Throws a usage error if an option's value is below {@code min} or above {@code max}. */
    protected final void checkRange(String option, long value, long min, long max) {
        if (value >= min && value <= max) return;
        throw usageError(option + " must be " + min + " to " + max + ", not " + value);
    }

    /** Refuses a list option that is given without an element, such as {@code --replicas ,}. */
    protected final void rejectEmpty(String option, List<String> values) {
        if (values.isEmpty() && isGiven(option)) throw usageError(option + " names nothing");
    }

    /**
     * Throws a usage error if any of these options was given.
     *
     * @param task the end of the error message. For example, "with --listen" gives the message
     *     "--ttl has no effect with --listen"
     */
    public final void rejectOptions(String task, String... options) {
        for (String option : options) {
            if (!spec().commandLine().getParseResult().hasMatchedOption(option)) continue;
            throw usageError(option + " has no effect " + task);
        }
    }

    /**
     * Prints an error that kvctl itself detected. JSON output reports the command's outcome as
     * {@code NOT_DONE} (no effect).
     */
    public final void printError(String reason, String why) {
        printError(reason, Outcome.NOT_DONE, why);
    }

    /** Prints why a command was refused, and returns the exit code for a refusal. */
    public final int refuse(String reason, String why) {
        printError(reason, why);
        return ExitCode.NOT_FOUND_OR_REFUSED;
    }

    /** Like {@link #refuse}, but the message also says that nothing was changed. */
    public final int refuseUnchanged(String reason, String why) {
        return refuse(reason, why + "; nothing was changed");
    }

    /** Prints an error with the given outcome on standard error, in the requested format. */
    public final void printError(String reason, Outcome outcome, String why) {
        if (wantsJson())
            streams()
                    .error(ErrorMessages.json(verb(spec()), reason, outcome, why, LeaderHint.NONE));
        else printNote(why + ".");
    }

    /** A command's name in error messages, such as "lease grant". */
    public static String verb(CommandSpec command) {
        return command.qualifiedName().replaceFirst("^kvctl ", "");
    }

    /**
     * Whether an option such as {@code --timeout} was given on the command line, either before or
     * after the command's name.
     */
    public final boolean isGiven(String option) {
        for (CommandSpec each = spec(); each != null; each = each.parent()) {
            if (each.commandLine().getParseResult().hasMatchedOption(option)) return true;
        }
        return false;
    }

    public final boolean wasInterrupted() {
        return interruption().isInterrupted();
    }

    /**
     * Waits for a condition. Returns false after Ctrl-C, or if {@link System#nanoTime} reaches the
     * deadline first.
     */
    protected final boolean pollUntil(BooleanSupplier condition, long deadlineNanos) {
        return !wasInterrupted()
                && Poller.untilDeadline(POLL_NANOS, deadlineNanos - POLL_NANOS)
                        .interruptedWith(this)
                        .await(condition);
    }

    /** The exact bytes of a command-line argument, such as a key. */
    public static Bytes bytes(String argument) {
        return Bytes.wrap(Arguments.bytes(argument));
    }

    /**
     * Converts the value of a numeric option to the {@code OptionalInt} that the client API takes.
     */
    public static OptionalInt number(Optional<Integer> given) {
        return given.map(OptionalInt::of).orElseGet(OptionalInt::empty);
    }
}
