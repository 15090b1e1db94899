package io.quorate.cli.member;

import io.quorate.client.ChangeResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "update",
        description = "Gives members new peer addresses.",
        footer = {
            "",
            "Several members are updated as one change. A node that is started with",
            "'kvd --moved-to' needs no update: the leader records its address by itself. Client",
            "addresses need none either, because each node announces its own.",
            "",
            "Examples:",
            "  kvctl member update n1=10.1.0.1:7201",
            "  kvctl member update n1=10.1.0.1:7201 n2=10.1.0.2:7201 n3=10.1.0.3:7201"
        })
final class MemberUpdateCommand extends MemberChangeCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME=HOST:PORT",
            description =
                    "The id of a member, and the address at which the other members reach it from"
                            + " now on.")
    private List<String> members;

    @Override
    CompletableFuture<ChangeResult> request(KvClient client) {
        return client.cluster().update(addresses(members));
    }

    @Override
    String summary() {
        return "updated " + String.join(", ", addresses(members).keySet());
    }
}
