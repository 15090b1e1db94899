package io.quorate.cli.kv;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.Json;
import io.quorate.client.KvClient;
import io.quorate.client.Token;
import io.quorate.client.core.Floors;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

@Command(
        name = "session",
        customSynopsis = {
            "kvctl session show FILE|TOKEN",
            "       kvctl session merge FILE|TOKEN FILE|TOKEN"
        },
        description = "Shows what a session has read and written, or merges two sessions.",
        footer = {
            "",
            "A session is a file that '--session' keeps, or the token in it.",
            "",
            "show    prints in words which revisions the session has read and written.",
            "merge   prints the token of a session that has read and written all that both have.",
            "",
            "The command works without the cluster. It refuses a token that was cut or changed.",
            "",
            "Examples:",
            "  kvctl session show mine",
            "  kvctl session merge mine theirs > both",
            "  kvctl get --session both greeting"
        })
public final class SessionCommand extends Subcommand {

    enum Action {
        show,
        merge
    }

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "What to do: ${COMPLETION-CANDIDATES}.")
    private Action action;

    @Parameters(index = "1", paramLabel = "FILE|TOKEN", description = "A session.")
    private String first;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "FILE|TOKEN",
            description = "With merge: the other session.")
    private Optional<String> second;

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.of(SharedOption.OUTPUT);
    }

    @Override
    protected int run(KvClient client) throws IOException {
        if ((action == Action.merge) != second.isPresent()) {
            throw usageError("show takes one session, and merge takes two");
        }
        Token token = orUsageError(this::mergedToken);
        String text = action == Action.show ? token.words() : token.toString();
        return print(text, json -> fields(json, token));
    }

    private Token mergedToken() throws IOException {
        return second.isEmpty() ? token(first) : token(first).merge(token(second.get()));
    }

    private static Token token(String argument) throws IOException {
        Path file = Path.of(argument);
        if (Files.exists(file)) return SessionFile.read(file);
        if (argument.matches("(?s)q[0-9]\\..*")) return Token.parse(argument);
        throw new IllegalArgumentException("there is no file " + argument);
    }

    private static void fields(Json json, Token token) {
        Floors floors = token.floors();
        json.field("token", token.toString())
                .field("cluster_id", HexFormat.of().toHexDigits(floors.clusterId()))
                .field("epoch", floors.epoch())
                .objects(
                        "groups",
                        floors.groups().entrySet(),
                        group ->
                                json.field("group", (long) group.getKey())
                                        .field("read", group.getValue().read())
                                        .field("write", group.getValue().write()));
    }
}
