package io.quorate.cli.auth;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.client.Grant;
import io.quorate.client.KvClient;
import io.quorate.client.Roles;

import picocli.CommandLine.Command;

import java.io.IOException;

@Command(
        name = "list",
        description = "Shows all roles with their grants.",
        footer = {
            "",
            "Each grant has the words with which 'kvctl role revoke' names it.",
            "",
            "Examples:",
            "  kvctl role list"
        })
final class RoleListCommand extends Subcommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        Roles.Listing all = client.roles().list();
        if (wantsJson()) streams.line(json(all));
        else table(all).print(streams);
        return ExitCode.DONE;
    }

    private static String json(Roles.Listing all) {
        Json json = new Json().object().header(all.header()).list("roles");
        for (Roles.Role role : all.roles()) {
            json.object().field("name", role.name()).list("grants");
            role.grants().forEach(grant -> GrantFormatter.write(grant, json));
            json.endList().end();
        }
        return json.endList().end().toString();
    }

    private static Table table(Roles.Listing all) {
        var table = new Table("ROLE", "GRANT");
        for (Roles.Role role : all.roles()) {
            if (role.grants().isEmpty()) table.row(Table.Tone.PLAIN, role.name(), "-");
            for (Grant grant : role.grants()) {
                table.row(Table.Tone.PLAIN, role.name(), GrantFormatter.words(grant));
            }
        }
        return table;
    }
}
