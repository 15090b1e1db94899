package io.quorate.cli.maintenance;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.PartitionKeyOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.CompactResult;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "compact",
        description = "Deletes the history before a revision, and so frees disk space.",
        footer = {
            "",
            "REVISION is then the oldest revision that can be read, and the first at which a watch",
            "can begin. The current keys and values stay. The members delete the old versions in",
            "the background. In 'kvctl status -o json', a member is done when its removed_revision",
            "has reached compacted_revision.",
            "",
            "This compacts all keyspaces in the group of --keyspace, and no other group.",
            "",
            "Examples:",
            "  kvctl compact 1000000",
            "  kvctl compact --physical --timeout 5m 1000000"
        })
public final class CompactCommand extends KeyspaceScopedCommand {

    @Parameters(index = "0", paramLabel = "REVISION", description = "The first revision to keep.")
    private long revision;

    @Option(
            names = "--physical",
            description =
                    "Wait until all members that are up have deleted the old versions. If"
                            + " --timeout ends before that, the exit code is 3.")
    private boolean waits;

    @Mixin private PartitionKeyOption partition;

    @Override
    protected int run(KvClient client) throws IOException {
        if (revision < 1) throw usageError("REVISION must be 1 or more, not " + revision);
        long deadline = System.nanoTime() + globals().timeout().toNanos();
        KvClient there =
                namesKeyspace()
                        ? inGroup(partition.of(client))
                        : inFirstGroup(partition.of(client));
        CompactResult done = there.history().compact(revision);
        long compacted = done.compactedRevision();

        boolean isRemoved = waits && pollUntil(() -> isRemoved(there, compacted), deadline);
        int group = done.header().group();
        String where = group == Groups.FIRST ? "" : " in group " + group;
        String removed = isRemoved ? ", and removed" : "";
        print(
                "the past before revision " + compacted + " is given up" + where + removed,
                json -> {
                    json.field("compacted_revision", compacted);
                    if (waits) json.field("removed", isRemoved);
                    json.header(done.header());
                });
        if (!waits || isRemoved) return ExitCode.DONE;
        printNote("the members have not deleted all old versions yet. They go on by themselves.");
        return ExitCode.UNREACHABLE;
    }

    /**
     * Returns a client for the consensus group of the default keyspace. Used when the command line
     * has no {@code --keyspace}.
     *
     * <p>Throws a usage error if an environment variable or kvctl's contexts file selects a
     * keyspace in another group. The user could then mean either group, and a compaction cannot be
     * undone.
     */
    private KvClient inFirstGroup(KvClient client) {
        String keyspace = globals().keyspace();
        try {
            if (client.groups().of(keyspace) != Groups.FIRST) {
                String choice = "--keyspace " + keyspace + ", or --keyspace default";
                throw usageError("say which group is meant: " + choice);
            }
        } catch (KvException why) {
            if (why.reason().mayPass()
                    || (why.reason() == Reason.UNSUPPORTED && partitions(client).isPresent()))
                throw why;
        }
        return client.inGroup(Groups.FIRST);
    }

    /** Whether all members that are up have deleted the compacted versions. */
    private boolean isRemoved(KvClient client, long compacted) {
        MemberStatuses cluster = MemberStatuses.fetch(client, globals().endpoints());
        return cluster.anyResponded()
                && cluster.statuses().stream()
                        .filter(status -> status.role() != MemberStatus.Role.OUTSIDER)
                        .allMatch(status -> status.removedRevision() >= compacted);
    }
}
