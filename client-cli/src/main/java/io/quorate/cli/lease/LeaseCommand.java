package io.quorate.cli.lease;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.base.PartitionKeyOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.client.DeleteResult;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.LeaseResult;
import io.quorate.client.Leases;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

@Command(
        name = "lease",
        description =
                "Manages leases: when a lease ends, the keys that are attached to it are"
                        + " deleted.",
        subcommands = {
            LeaseCommand.Grant.class,
            LeaseCommand.KeepAlive.class,
            LeaseCommand.Ttl.class,
            LeaseCommand.Revoke.class,
            LeaseCommand.ListAll.class
        },
        footer = {
            "",
            "A lease never ends before its time to live (TTL) has passed. It lasts longer by the",
            "time in which the cluster has no leader. It belongs to the group of --keyspace.",
            "",
            "Examples:",
            "  kvctl lease grant 30s              prints the id of the new lease",
            "  kvctl put --lease 17 owner me      attach a key to lease 17",
            "  kvctl lease keep-alive 17          renew the lease until Ctrl-C",
            "  kvctl lease revoke 17              end the lease now"
        })
public final class LeaseCommand extends CommandGroup {

    abstract static class OfGroup extends KeyspaceScopedCommand {

        @Mixin private PartitionKeyOption partition;

        final Leases leases(KvClient client) {
            return inGroup(partition.of(client)).leases();
        }
    }

    abstract static class OfLease extends OfGroup {

        @Parameters(
                index = "0",
                paramLabel = "ID",
                converter = LeaseIdConverter.class,
                description = "The id of the lease.")
        long id;

        /** Prints how much time the lease has left. */
        final int show(LeaseResult lease) throws IOException {
            String left = seconds(lease.left()) + " of " + seconds(lease.ttl()) + " left";
            return print("lease " + lease.lease() + ", " + left, json -> fields(json, lease));
        }
    }

    @Command(
            name = "grant",
            description = "Grants a lease and prints its id.",
            footer = {"", "Examples:", "  kvctl lease grant 30s", "  kvctl lease grant --id 17 5m"})
    static final class Grant extends OfGroup {

        @Parameters(
                index = "0",
                paramLabel = "TTL",
                description = "How long the lease lasts if nobody renews it: 1s to 720h.")
        private Duration ttl;

        @Option(
                names = "--id",
                paramLabel = "ID",
                converter = LeaseIdConverter.class,
                description = "The id of the lease. Default: a new id that the cluster chooses")
        private long id;

        @Override
        protected int run(KvClient client) throws IOException {
            LeaseResult lease = leases(client).grant(id, ttl);
            return print(Long.toString(lease.lease()), json -> fields(json, lease));
        }
    }

    @Command(
            name = "keep-alive",
            description = "Renews a lease until Ctrl-C, three times within its time to live.",
            footer = {
                "",
                "Examples:",
                "  kvctl lease keep-alive 17",
                "  kvctl lease keep-alive --once 17"
            })
    static final class KeepAlive extends OfLease {

        private static final int RENEWALS_PER_TTL = 3;

        /** The pause after a renewal that failed. */
        private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

        @Option(names = "--once", description = "Renew the lease once, and end.")
        private boolean once;

        @Override
        protected int run(KvClient client) throws IOException {
            // Ctrl-C does not cancel a renewal that is under way.
            interruption().onInterrupt(() -> {});
            long validUntil = System.nanoTime();
            Leases leases = leases(client);
            while (true) {
                Duration pause = RETRY_PAUSE;
                long sentNanos = System.nanoTime();
                try {
                    LeaseResult lease = leases.keep(id);
                    // Send later renewals to the same consensus group. If the keyspace is recreated
                    // in another group, the same id may name a different lease there.
                    leases = client.inGroup(lease.header().group()).leases();
                    show(lease);
                    streams().flush();
                    validUntil = sentNanos + lease.ttl().toNanos();
                    pause = lease.ttl().dividedBy(RENEWALS_PER_TTL);
                } catch (KvException why) {
                    // Retry a failed renewal until the lease expires, so that the lease survives a
                    // brief outage such as a leader election.
                    boolean lasts = System.nanoTime() - validUntil < 0;
                    boolean isGone =
                            why.reason() == Reason.LEASE_NOT_FOUND
                                    || why.reason() == Reason.KEYSPACE_NOT_FOUND;
                    if (!lasts || isGone) throw why;
                }
                if (once || interruption().await(pause)) return ExitCode.DONE;
            }
        }
    }

    @Command(
            name = "ttl",
            description = "Shows how long a lease still lasts, and its time to live.",
            footer = {"", "Examples:", "  kvctl lease ttl 17"})
    static final class Ttl extends OfLease {

        @Override
        protected int run(KvClient client) throws IOException {
            return show(leases(client).timeToLive(id));
        }
    }

    @Command(
            name = "revoke",
            description = "Ends a lease now, and deletes the keys that are attached to it.",
            footer = {"", "Examples:", "  kvctl lease revoke 17"})
    static final class Revoke extends OfLease {

        @Override
        protected int run(KvClient client) throws IOException {
            DeleteResult revoked = leases(client).revoke(id);
            long count = revoked.count();
            return print(
                    "revoked, " + count + " keys removed",
                    json ->
                            json.field("lease", id)
                                    .field("deleted", count)
                                    .header(revoked.header()));
        }
    }

    @Command(
            name = "list",
            description = "Prints the ids of all leases, one a line.",
            footer = {"", "Examples:", "  kvctl lease list"})
    static final class ListAll extends OfGroup {

        @Override
        protected int run(KvClient client) throws IOException {
            for (long lease : leases(client).list().leases()) {
                print(Long.toString(lease), json -> json.field("lease", lease));
            }
            return ExitCode.DONE;
        }
    }

    private static String seconds(Duration time) {
        return time.toMillis() % 1_000 == 0
                ? time.toSeconds() + " s"
                : String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1_000.0);
    }

    private static void fields(Json json, LeaseResult lease) {
        json.field("lease", lease.lease())
                .field("ttl_ms", lease.ttl().toMillis())
                .field("left_ms", lease.left().toMillis())
                .header(lease.header());
    }
}
