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

    /** The result as a JSON object that is left open for more fields. */
    static Json json(AccountsResult result) {
        return new Json()
                .object()
                .header(result.header())
                .field("lagging_keyspaces", result.laggingKeyspaces());
    }

    /** Warns if groups have not stored the change yet. The exit code is still success. */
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

    /** Prints a note on standard error after the result, unless the output is JSON. */
    final void note(String text, Streams streams) throws IOException {
        streams.flush();
        if (!wantsJson()) streams.err().println(spec().qualifiedName() + ": " + text);
    }
}
