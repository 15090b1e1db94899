package io.quorate.cli.keyspace;

import io.quorate.client.KvClient;
import io.quorate.client.TenantSettings;

import picocli.CommandLine.Option;

import java.util.Optional;

/** The options that 'keyspace create' and 'keyspace restore' share, and the steps for the owner. */
final class TenantOptions {

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description = "The consensus engine of the new group. Default: that of group 1")
    private String engine = "";

    @Option(
            names = "--owner",
            paramLabel = "USER",
            description =
                    "Make the keyspace the home of USER, who is added if missing."
                            + " Needs the right root.")
    private Optional<String> owner = Optional.empty();

    TenantSettings settings(Optional<Integer> copies, long historyBytesMax) {
        var settings =
                TenantSettings.DEFAULT.withEngine(engine).withHistoryBytesMax(historyBytesMax);
        return copies.map(settings::withCopies).orElse(settings);
    }

    boolean hasOwner() {
        return owner.isPresent();
    }

    /** With an owner, fails while users are off or without the right root. Changes nothing. */
    void checkOwner(KvClient client) {
        if (hasOwner()) {
            var _ = client.users().list();
        }
    }

    void setOwner(KvClient client, String keyspace) {
        owner.ifPresent(user -> client.users().setHome(user, keyspace));
    }

    /** What to say after {@link #setOwner} has failed. */
    String ownerAdvice(String keyspace) {
        return "may lack its owner: run 'kvctl user set-home "
                + owner.orElseThrow()
                + " "
                + keyspace
                + "'";
    }
}
