package io.quorate.cli.auth;

import io.quorate.cli.base.PasswordPrompt;
import io.quorate.cli.base.SecretFiles;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.Streams;

import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The options that say whether to read a new password from a file or from the terminal, or to set
 * no password.
 */
final class NewPasswordOptions {

    @Option(
            names = "--new-password-file",
            paramLabel = "FILE",
            description =
                    "Read the new password from this file. Default: ask for it on the terminal")
    private Optional<Path> file;

    @Option(
            names = "--no-password",
            description = "The user has no password, only API keys or certificates.")
    private boolean isNone;

    /** Reads the new password from the file or the terminal. Empty with {@code --no-password}. */
    String read(String user, Subcommand command) {
        if (isNone && file.isPresent())
            throw command.usageError("give either --new-password-file or --no-password");
        if (isNone) return "";
        if (file.isEmpty()) return command.orUsageError(() -> typed(user, command.streams()));
        String password = command.orUsageError(() -> SecretFiles.password(file.get()));
        if (!password.contains("\n")) return password;
        throw command.usageError(file.get() + " has more than one line");
    }

    private static String typed(String user, Streams streams) {
        String instead = "--new-password-file or --no-password";
        String first = PasswordPrompt.ask("New password for " + user, instead, streams);
        if (first.equals(PasswordPrompt.ask("The same again", instead, streams))) return first;
        throw new IllegalArgumentException("the two passwords differ");
    }
}
