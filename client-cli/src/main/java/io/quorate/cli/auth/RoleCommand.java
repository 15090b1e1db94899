package io.quorate.cli.auth;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.Grant;
import io.quorate.client.KvClient;
import io.quorate.client.Roles;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;

@Command(
        name = "role",
        subcommands = {
            RoleCommand.Add.class,
            RoleCommand.Delete.class,
            RoleCommand.ListAll.class,
            RoleCommand.GrantRights.class,
            RoleCommand.RevokeRights.class
        },
        description = "Manages roles, which hold the rights.",
        footer = {
            "",
            "These commands need the right root.",
            "",
            "Examples:",
            "  kvctl --user root role add orders",
            "  kvctl --user root role grant orders read,write --prefix order/",
            "  kvctl --user root user grant-role app orders"
        })
public final class RoleCommand extends CommandGroup {

    abstract static class OfRole extends AccountsCommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.")
        String role;
    }

    @Command(
            name = "add",
            description = "Adds a role without rights.",
            footer = {"", "Examples:", "  kvctl role add readers"})
    static final class Add extends OfRole {

        @Override
        protected int run(KvClient client) throws IOException {
            return report(client.roles().add(role), "added role " + role);
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a role, and takes it from its users.",
            footer = {"", "Examples:", "  kvctl role delete readers"})
    static final class Delete extends OfRole {

        @Override
        protected int run(KvClient client) throws IOException {
            return report(client.roles().delete(role), "deleted role " + role);
        }
    }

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
    static final class ListAll extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            Roles.Listing all = client.roles().list();
            if (wantsJson()) return printJson(json -> fields(json, all));
            var table = new Table("ROLE", "GRANT");
            for (Roles.Role role : all.roles()) {
                if (role.grants().isEmpty()) table.row(role.name(), "-");
                role.grants().forEach(grant -> table.row(role.name(), GrantFormatter.words(grant)));
            }
            table.print(streams());
            return ExitCode.DONE;
        }

        private static void fields(Json json, Roles.Listing all) {
            json.header(all.header()).objects("roles", all.roles(), role -> fields(json, role));
        }

        private static void fields(Json json, Roles.Role role) {
            json.field("name", role.name());
            json.objects("grants", role.grants(), grant -> GrantFormatter.fields(json, grant));
        }
    }

    @Command(
            name = "grant",
            description = "Gives a role rights.",
            footer = {
                "",
                "Rights of keys hold in the keyspace that --keyspace names, or in all with",
                "--keyspace '*':",
                "  read      gets, ranges, compares, previous values and watches",
                "  write     puts and deletes",
                "  lock      the locks and elections with these names; they also need lease.",
                "            read and write on the prefix NAME/ give it for that name",
                "The others hold in the whole cluster:",
                "  lease     the user's own leases",
                "  observe   metrics, digests, and the descriptions of all keyspaces and groups",
                "  operate   changes of members, leaders and keyspaces, and compaction;",
                "            includes observe",
                "  backup    snapshots, which hold everything; includes observe",
                "  root      everything",
                "",
                "Examples:",
                "  kvctl role grant orders read,write --prefix order/",
                "  kvctl role grant jobs lock,lease --keyspace jobs",
                "  kvctl role grant readers read --keyspace '*'",
                "  kvctl role grant monitoring observe"
            })
    static final class GrantRights extends GrantsCommand {

        @Override
        protected int run(KvClient client) throws IOException {
            List<Grant> grants = grants();
            return report(client.roles().grant(role, grants), "has", grants);
        }
    }

    @Command(
            name = "revoke",
            description = "Takes rights from a role.",
            footer = {
                "",
                "Name each grant exactly as 'kvctl role list' shows it.",
                "",
                "Examples:",
                "  kvctl role revoke orders write --prefix order/"
            })
    static final class RevokeRights extends GrantsCommand {

        @Override
        protected int run(KvClient client) throws IOException {
            List<Grant> grants = grants();
            return report(client.roles().revoke(role, grants), "no longer has", grants);
        }
    }
}
