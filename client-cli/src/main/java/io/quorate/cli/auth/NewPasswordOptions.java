package io.quorate.cli.auth;

import io.quorate.cli.base.PasswordPrompt;
import io.quorate.cli.base.SecretFiles;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.Streams;

import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.Optional;

/** Where a new password comes from: a file, the terminal, or nowhere. */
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

    /** The password, which is empty for none. */
    String read(String user, Subcommand command, Streams streams) {
        if (isNone && file.isPresent())
            throw command.usageError("give either --new-password-file or --no-password");
        if (isNone) return "";
        try {
            String password = file.map(SecretFiles::password).orElseGet(() -> typed(user, streams));
            if (password.contains("\n"))
                throw new IllegalArgumentException(file.orElseThrow() + " has more than one line");
            return password;
        } catch (IllegalArgumentException wrong) {
            throw command.usageError(wrong.getMessage());
        }
    }

    private static String typed(String user, Streams streams) {
        String instead = "--new-password-file or --no-password";
        String first = PasswordPrompt.ask("New password for " + user, instead, streams);
        if (first.equals(PasswordPrompt.ask("The same again", instead, streams))) return first;
        throw new IllegalArgumentException("the two passwords differ");
    }
}
