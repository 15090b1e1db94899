package io.quorate.cli.base;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** The base of all commands. A command that calls the cluster extends {@link Subcommand}. */
public abstract class KvctlCommand implements Callable<Integer> {

    /** Code that throws {@link IllegalArgumentException} if the user's input is invalid. */
    public interface Parser<T, E extends Exception> {
        T parse() throws E;
    }

    @Spec private CommandSpec spec;

    /**
     * Which of the options shared by kvctl's commands have an effect on this command. Called after
     * the command line is parsed.
     */
    public Set<SharedOption> uses() {
        return Set.of();
    }

    final CommandContext context() {
        return (CommandContext) spec.root().userObject();
    }

    public final CommandSpec spec() {
        return spec;
    }

    public final GlobalOptions globals() {
        return context().globals;
    }

    public final Streams streams() {
        return context().streams;
    }

    public final Interruption interruption() {
        return context().interruption;
    }

    public final boolean wantsJson() {
        return globals().json();
    }

    /** The exception for a wrong command line, which kvctl reports with exit code 2. */
    public final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Runs the parser, and turns its {@link IllegalArgumentException} into a usage error. */
    public final <T, E extends Exception> T orUsageError(Parser<T, E> parser) throws E {
        try {
            return parser.parse();
        } catch (IllegalArgumentException wrong) {
            throw usageError(wrong.getMessage());
        }
    }

    /** Prints a result as text or, with {@code -o json}, as an object. Returns exit code 0. */
    public final int print(String text, Consumer<Json> fields) throws IOException {
        streams().line(wantsJson() ? Json.of(fields) : text);
        return ExitCode.DONE;
    }

    /** Prints a result as a JSON object on one line. Returns exit code 0. */
    public final int printJson(Consumer<Json> fields) throws IOException {
        streams().line(Json.of(fields));
        return ExitCode.DONE;
    }

    /** Prints a line on standard error, after the command's name: "kvctl put: TEXT". */
    public final void printNote(String text) {
        streams().error(spec.qualifiedName() + ": " + text);
    }

    /**
     * Prints a warning on standard error, as plain text or as JSON. {@code text} must have no final
     * period: this method adds one to plain text.
     */
    public final void printWarning(String text) {
        if (wantsJson()) streams().error(Json.of(json -> json.field("warning", text)));
        else printNote(text + ".");
    }
}
