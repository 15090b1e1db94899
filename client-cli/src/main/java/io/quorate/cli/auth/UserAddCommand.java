package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;

@Command(
        name = "add",
        description = "Adds a user.",
        footer = {
            "",
            "Examples:",
            "  kvctl user add alice --role readers",
            "  kvctl user add app --no-password"
        })
final class UserAddCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Option(
            names = "--role",
            paramLabel = "ROLE,...",
            split = ",",
            hideParamSyntax = true,
            description = "The roles of the user. Default: none")
    private List<String> roles = List.of();

    @Mixin private NewPasswordOptions password;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        String secret = password.read(user, this, streams);
        return print(client.users().add(user, secret, roles), "added user " + user, streams);
    }
}
