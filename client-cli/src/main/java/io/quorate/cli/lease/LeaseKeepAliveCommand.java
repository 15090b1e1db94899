package io.quorate.cli.lease;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.LeaseResult;
import io.quorate.client.Leases;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;

@Command(
        name = "keep-alive",
        description = "Renews a lease until Ctrl-C, three times within its time to live.",
        footer = {
            "",
            "Examples:",
            "  kvctl lease keep-alive 17",
            "  kvctl lease keep-alive --once 17"
        })
final class LeaseKeepAliveCommand extends KeyspaceScopedCommand {

    private static final int RENEWALS_PER_TTL = 3;

    /** The pause after a renewal that failed. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    @Parameters(
            index = "0",
            paramLabel = "ID",
            converter = LeaseIdConverter.class,
            description = "The id of the lease.")
    private long id;

    @Option(names = "--once", description = "Renew the lease once, and end.")
    private boolean once;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        // Ctrl-C does not cancel a renewal that is under way.
        interruption().onInterrupt(() -> {});
        long validUntil = System.nanoTime();
        Leases leases = inGroup(client).leases();
        while (true) {
            Duration pause = RETRY_PAUSE;
            long sentNanos = System.nanoTime();
            try {
                LeaseResult lease = leases.keep(id);
                // Stay with this group: if the keyspace is recreated, the same id means another
                // lease.
                leases = client.inGroup(lease.header().group()).leases();
                streams.line(
                        wantsJson() ? LeaseFormatter.json(lease) : LeaseFormatter.describe(lease));
                streams.flush();
                validUntil = sentNanos + lease.ttl().toNanos();
                pause = lease.ttl().dividedBy(RENEWALS_PER_TTL);
            } catch (KvException why) {
                // Keep retrying while the lease is valid, to survive short failures such as an
                // election.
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
