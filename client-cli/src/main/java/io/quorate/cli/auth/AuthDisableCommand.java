package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;

import java.io.IOException;

@Command(
        name = "disable",
        description = "Turns users off, so that everybody may do everything.",
        footer = {
            "",
            "The cluster keeps its users and roles.",
            "",
            "Examples:",
            "  kvctl --user root auth disable"
        })
final class AuthDisableCommand extends AccountsCommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(client.auth().disable(), "users are off", streams);
    }
}
