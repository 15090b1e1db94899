package io.quorate.cli.auth;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.Auth;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;

import java.io.IOException;

@Command(
        name = "status",
        description = "Tells whether users are on, and who you are.",
        footer = {"", "Examples:", "  kvctl --user alice auth status"})
final class AuthStatusCommand extends Subcommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        Auth.Status status = client.auth().status();
        streams.line(wantsJson() ? json(status) : text(status));
        return ExitCode.DONE;
    }

    private static String json(Auth.Status status) {
        return new Json()
                .object()
                .header(status.header())
                .field("enabled", status.enabled())
                .field("user", status.user())
                .field("roles", status.roles())
                .end()
                .toString();
    }

    private static String text(Auth.Status status) {
        if (!status.enabled()) return "users are off";
        String roles = status.roles().isEmpty() ? "none" : String.join(", ", status.roles());
        return "users are on; you are " + status.user() + "; roles: " + roles;
    }
}
