package io.quorate.cli.auth;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.client.AccountsResult;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

abstract class AccountsCommand extends Subcommand {

    /** Prints the result of an account change. {@code text} tells the user what was done. */
    final int report(AccountsResult result, String text) throws IOException {
        return report(result, text, _ -> {});
    }

    /**
     * Prints the result of an account change; {@code more} adds JSON fields. Warns about each
     * keyspace whose consensus group has not stored the change yet, because the old permissions may
     * still apply in that keyspace.
     */
    final int report(AccountsResult result, String text, Consumer<Json> more) throws IOException {
        List<String> lagging = result.laggingKeyspaces();
        Consumer<Json> fields =
                json -> json.header(result.header()).field("lagging_keyspaces", lagging);
        print(text, fields.andThen(more));
        if (!lagging.isEmpty()) {
            noteUnlessJson(
                    "the old rights may still hold in these keyspaces,"
                            + " whose groups have not stored the change yet: "
                            + String.join(", ", lagging)
                            + ". See 'kvctl group list'.");
        }
        return ExitCode.DONE;
    }

    /** Prints a note on standard error after the result, unless the output is JSON. */
    final void noteUnlessJson(String text) throws IOException {
        streams().flush();
        if (!wantsJson()) printNote(text);
    }
}
