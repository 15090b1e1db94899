package io.quorate.cli.base;

import io.quorate.cli.output.Streams;

import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

import java.io.Console;
import java.io.IOException;

/** Asks a person for a password, and does not show what they type. */
public final class PasswordPrompt {

    private PasswordPrompt() {}

    /**
     * Prompts for a password and returns it. The result is never empty.
     *
     * @param instead the options to suggest if there is no terminal
     * @throws IllegalArgumentException if there is no terminal, or nothing is typed
     */
    @SuppressWarnings("SystemConsoleNull") // System.console() can return null in Java 25
    public static String ask(String question, String instead, Streams streams) {
        boolean isShell = streams.in() instanceof Streams.NoInput;
        Console console = streams.inIsTerminal() || isShell ? System.console() : null;
        String typed;
        if (console != null && console.isTerminal()) {
            char[] line = console.readPassword("%s: ", question);
            typed = line == null ? "" : new String(line);
        } else if (streams.inIsTerminal() && streams.errIsTerminal()) {
            typed = onStandardError(question + ": ");
        } else {
            throw new IllegalArgumentException(
                    "there is no terminal on which to ask for a password; give " + instead);
        }
        if (typed.isEmpty()) throw new IllegalArgumentException("no password was typed");
        return typed;
    }

    /** Prompts on standard error, as the JDK has no console while standard output is redirected. */
    private static String onStandardError(String prompt) {
        var builder = TerminalBuilder.builder().system(true);
        try (Terminal terminal =
                builder.systemOutput(TerminalBuilder.SystemOutput.SysErr).build()) {
            return LineReaderBuilder.builder()
                    .terminal(terminal)
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                    .build()
                    .readLine(prompt, '\0');
        } catch (EndOfFileException | UserInterruptException none) {
            return "";
        } catch (IOException failed) {
            throw new IllegalArgumentException(
                    "the terminal failed: " + failed.getMessage(), failed);
        }
    }
}
