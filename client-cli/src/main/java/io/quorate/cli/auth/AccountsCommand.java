package io.quorate.cli.auth;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.AccountsResult;

import java.io.IOException;

/** A command that changes users or roles. */
abstract class AccountsCommand extends Subcommand {

    /**
     * Prints the result of the change.
     *
     * @param text what was done, for people
     */
    final int print(AccountsResult result, String text, Streams streams) throws IOException {
        streams.line(wantsJson() ? json(result).end().toString() : text);
        return warnOfLag(result, streams);
    }

    /** An object that is still open. */
    static Json json(AccountsResult result) {
        return new Json()
                .object()
                .header(result.header())
                .field("lagging_keyspaces", result.laggingKeyspaces());
    }

    /** The change is done even if groups lag, so this returns that exit code. */
    final int warnOfLag(AccountsResult result, Streams streams) throws IOException {
        if (!result.laggingKeyspaces().isEmpty()) {
            note(
                    "the old rights may still hold in these keyspaces,"
                            + " whose groups have not stored the change yet: "
                            + String.join(", ", result.laggingKeyspaces())
                            + ". See 'kvctl group list'.",
                    streams);
        }
        return ExitCode.DONE;
    }

    /** Tells a person something after the result. Scripts that ask for JSON get nothing. */
    final void note(String text, Streams streams) throws IOException {
        streams.flush();
        if (!wantsJson()) streams.err().println(spec().qualifiedName() + ": " + text);
    }
}
