package io.quorate.cli.keyspace;

import io.quorate.client.KvClient;
import io.quorate.client.TenantSettings;

import picocli.CommandLine.Option;

import java.util.Optional;

/**
 * The options that {@code keyspace create} and {@code keyspace restore} have in common. This class
 * also looks up and sets the owner that {@code --owner} names.
 */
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
                    "Make the keyspace the home of USER, who is added if missing. Refused"
                            + " if USER has another home, unless that is the keyspace which is"
                            + " restored. Needs the right root.")
    private Optional<String> owner = Optional.empty();

    TenantSettings settings(Optional<Integer> copies, long historyBytesMax) {
        var settings =
                TenantSettings.DEFAULT.withEngine(engine).withHistoryBytesMax(historyBytesMax);
        return copies.map(settings::withCopies).orElse(settings);
    }

    boolean hasOwner() {
        return owner.isPresent();
    }

    /** The owner's name; empty if none is given. */
    String owner() {
        return owner.orElse("");
    }

    /**
     * The home keyspace of the user named by {@code --owner}: the keyspace that this user already
     * owns. Empty if the option is absent or the user has no home keyspace. The lookup throws if
     * authentication is off or the caller lacks the root permission.
     */
    Optional<String> homeOfOwner(KvClient client) {
        return owner.map(user -> client.users().details().homes().get(user))
                .filter(home -> !home.isEmpty());
    }

    /**
     * The error message, with advice, for when the user named by {@code --owner} already owns
     * another keyspace.
     *
     * @param home the keyspace that the user already owns
     */
    String whyOwnerStays(String home, String keyspace) {
        return ("%1$s is at home in the keyspace %2$s, and its clients would no longer see"
                        + " those keys: leave out --owner. Then let it in with 'kvctl role"
                        + " grant', or move it with 'kvctl user set-home %1$s %3$s'")
                .formatted(owner(), home, keyspace);
    }

    void setOwner(KvClient client, String keyspace) {
        owner.ifPresent(user -> client.users().setHome(user, keyspace));
    }

    /**
     * The advice to print after {@link #setOwner} has failed, as the second half of a sentence:
     * "may lack its owner: run ...".
     */
    String ownerAdvice(String keyspace) {
        return "may lack its owner: run 'kvctl user set-home "
                + owner.orElseThrow()
                + " "
                + keyspace
                + "'";
    }
}
