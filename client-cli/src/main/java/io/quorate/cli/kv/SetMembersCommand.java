package io.quorate.cli.kv;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.Kv;
import io.quorate.client.Siblings;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "smembers",
        description = "Prints the elements of a set in a quorum keyspace, one a line.",
        footer = {
            "",
            "They come in the order of their bytes. A key that does not exist is an empty set.",
            "",
            "Examples:",
            "  kvctl smembers --keyspace carts anna"
        })
public final class SetMembersCommand extends ReadCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key of the set.")
    private String key;

    @Override
    protected int run(Kv store) throws IOException {
        Siblings set = store.siblings(bytes(key));
        if (wantsJson())
            return printJson(json -> json.values("elements", set.values()).header(set.header()));
        for (Bytes element : set.values()) streams().line(Text.escaped(element));
        return ExitCode.DONE;
    }
}
