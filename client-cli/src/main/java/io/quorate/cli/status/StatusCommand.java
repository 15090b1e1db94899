package io.quorate.cli.status;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.status.MemberStatuses.Row;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Peer;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@Command(
        name = "status",
        description = "Shows which member leads, and which members lag or are down.",
        footer = {
            "",
            "kvctl asks every endpoint, and every member that those name. This works without a",
            "majority, too. LAG is how many log entries a member still has to apply, compared with",
            "the highest COMMIT of all members.",
            "",
            "ROLE is leader, follower, candidate or learner. A member that is 'mending' repairs",
            "its damaged journal and does not vote. An 'outsider' is not a member: it was not",
            "added yet, or it was removed.",
            "",
            "The table is about group 1. If there are more groups, that of 'group list' follows.",
            "",
            "Examples:",
            "  kvctl status",
            "  kvctl status --endpoints 10.0.0.1:7101 -o json"
        })
public final class StatusCommand extends Subcommand {

    /**
     * The cap on the JSON field {@code cluster_version}. Existing scripts wait until that field is
     * exactly 3, the first cluster version in which consensus groups can be created. To keep those
     * scripts working, later versions also print 3. The field {@code feature_level} has the real
     * version.
     */
    private static final int VERSION_WITH_GROUPS = 3;

    @Option(
            names = "--check",
            description = "End with exit code 3 unless a majority confirms a leader.")
    private boolean checks;

    @Override
    protected int run(KvClient client) throws IOException {
        Optional<ClusterHealth> health =
                checks
                        ? Optional.of(ClusterHealth.of(client, globals().endpoints()))
                        : Optional.empty();
        MemberStatuses cluster = MemberStatuses.fetch(client, globals().endpoints());
        List<GroupView> groups = GroupView.fetch(client, cluster);
        if (wantsJson()) printJson(json -> fields(json, cluster, groups));
        else print(cluster, groups);
        if (health.isPresent() && !health.get().serves()) {
            streams().flush();
            printError("UNAVAILABLE", health.get().summary());
            return ExitCode.UNREACHABLE;
        }
        if (health.isPresent() && health.get().hasLostData()) {
            streams().flush();
            return refuse("KEYSPACE_LOST", health.get().summary());
        }
        if (cluster.anyResponded()) return ExitCode.DONE;
        if (!wantsJson()) {
            printNote(
                    "no member answered. Check that kvd runs there, or name other members with"
                            + " --endpoints.");
        }
        return ExitCode.UNREACHABLE;
    }

    private void print(MemberStatuses cluster, List<GroupView> groups) throws IOException {
        table(cluster).print(streams());
        if (streams().outIsTerminal()) printBuildCommits(cluster);
        if (groups.size() <= 1) return;
        streams().line("");
        GroupView.print(groups, streams());
    }

    /** Prints the commit each member was built from. Terminal only; scripts use the JSON output. */
    private void printBuildCommits(MemberStatuses cluster) throws IOException {
        Map<String, List<String>> members = new LinkedHashMap<>();
        for (MemberStatus status : cluster.statuses()) {
            if (status.buildCommit().isEmpty()) continue;
            members.computeIfAbsent(status.buildCommit(), _ -> new ArrayList<>())
                    .add(status.header().node());
        }
        for (var commit : members.entrySet()) {
            streams().listLine("Built from commit " + commit.getKey(), commit.getValue());
        }
    }

    public static Table table(MemberStatuses cluster) {
        return new MemberTable(cluster)
                .column(
                        "LEADER",
                        (_, status) -> status.leader().isEmpty() ? "none" : status.leader())
                .progress()
                .address()
                .column("PEER ADDRESS", (_, status) -> peerAddress(status))
                .build();
    }

    private static String peerAddress(MemberStatus status) {
        return status.members().stream()
                .filter(member -> member.id().equals(status.header().node()))
                .map(Peer::peerAddress)
                .findFirst()
                .orElse("");
    }

    private static void fields(Json json, MemberStatuses cluster, List<GroupView> groups) {
        members(json, cluster);
        if (groups.size() > 1) json.objects("groups", groups, group -> group.fields(json));
    }

    /** Adds the list of members to the JSON object that is being written. */
    public static void members(Json json, MemberStatuses cluster) {
        json.objects("members", cluster.rows(), row -> fields(json, cluster, row));
    }

    private static void fields(Json json, MemberStatuses cluster, Row row) {
        json.field("address", row.address()).field("up", row.status().isPresent());
        if (row.status().isEmpty()) {
            json.field("problem", row.problem());
            cluster.nameOf(row).ifPresent(id -> json.field("id", id));
            return;
        }
        MemberStatus status = row.status().get();
        json.field("id", status.header().node());
        cluster.progressFields(json, status);
        json.field("last_index", status.lastIndex())
                .field("last_term", status.lastTerm())
                .field("first_index", status.firstIndex())
                .field("journal_bytes", status.journalBytes())
                .field("store_bytes", status.storeBytes())
                .field("compacted_revision", status.compactedRevision())
                .field("removed_revision", status.removedRevision())
                .field("version", status.version())
                .field("cluster_version", Math.min(status.clusterVersion(), VERSION_WITH_GROUPS))
                .field("feature_level", status.clusterVersion())
                .field("engine", status.engine())
                .objects("members", status.members(), peer -> fields(json, peer))
                .header(status.header());
        if (!status.buildCommit().isEmpty()) json.field("build_commit", status.buildCommit());
    }

    private static void fields(Json json, Peer peer) {
        json.field("id", peer.id())
                .field("client_address", peer.clientAddress())
                .field("peer_address", peer.peerAddress())
                .field("learner", peer.learner())
                .field("connected", peer.connected())
                .field("match_index", peer.matchIndex());
    }
}
