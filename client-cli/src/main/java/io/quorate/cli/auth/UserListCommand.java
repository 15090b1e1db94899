package io.quorate.cli.auth;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.client.KvClient;
import io.quorate.client.Users;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;

@Command(
        name = "list",
        description = "Shows all users, and the revoked certificates.",
        footer = {"", "Examples:", "  kvctl user list"})
final class UserListCommand extends Subcommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        Users.Listing all = client.users().list();
        if (wantsJson()) streams.line(json(all));
        else print(all, streams);
        return ExitCode.DONE;
    }

    private static String json(Users.Listing all) {
        Json json = new Json().object().header(all.header()).list("users");
        for (Users.User user : all.users()) {
            json.object()
                    .field("name", user.name())
                    .field("roles", user.roles())
                    .field("has_password", user.hasPassword())
                    .field("keys", user.keyNames())
                    .end();
        }
        return json.endList()
                .field("revoked_certificates", all.revokedCertificates())
                .end()
                .toString();
    }

    private static void print(Users.Listing all, Streams streams) throws IOException {
        var table = new Table("USER", "ROLES", "PASSWORD", "KEYS");
        for (Users.User user : all.users()) {
            table.row(
                    Table.Tone.PLAIN,
                    user.name(),
                    cell(user.roles()),
                    user.hasPassword() ? "yes" : "no",
                    cell(user.keyNames()));
        }
        table.print(streams);
        for (String fingerprint : all.revokedCertificates()) {
            streams.line("revoked certificate " + fingerprint);
        }
    }

    private static String cell(List<String> names) {
        return names.isEmpty() ? "-" : String.join(",", names);
    }
}
