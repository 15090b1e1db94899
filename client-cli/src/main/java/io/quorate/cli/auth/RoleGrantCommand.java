package io.quorate.cli.auth;

import io.quorate.client.AccountsResult;
import io.quorate.client.Grant;
import io.quorate.client.Roles;

import picocli.CommandLine.Command;

import java.util.List;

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
final class RoleGrantCommand extends GrantsCommand {

    @Override
    AccountsResult change(Roles roles, String role, List<Grant> grants) {
        return roles.grant(role, grants);
    }

    @Override
    String verb() {
        return "has";
    }
}
