package io.quorate.cli.auth;

import io.quorate.client.AccountsResult;
import io.quorate.client.Grant;
import io.quorate.client.Roles;

import picocli.CommandLine.Command;

import java.util.List;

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
final class RoleRevokeCommand extends GrantsCommand {

    @Override
    AccountsResult change(Roles roles, String role, List<Grant> grants) {
        return roles.revoke(role, grants);
    }

    @Override
    String verb() {
        return "no longer has";
    }
}
