package io.quorate.cli.status;

import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.Json;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.GroupStatus;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.Placement;
import io.quorate.client.core.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether a cluster serves its clients, and what is wrong with its members.
 *
 * @param serves whether a majority has confirmed a leader
 * @param hasLostData whether a consensus group has lost all its replicas
 * @param leader the leader's id; empty if no member knows one
 * @param problems a short text for each problem, such as "n3 does not answer"
 */
public record ClusterHealth(
        boolean serves, boolean hasLostData, String leader, List<String> problems) {

    /**
     * How many revisions a member can lag and still count as healthy. Some lag is normal under
     * load, because writes are always in flight.
     */
    public static final long LAG_REVISIONS_MAX = 10_000;

    /** The text in a member's error message that shows that its disk was wiped. */
    public static final String LOST_DISK = "has lost its data directory";

    /**
     * Checks the cluster's health. Starts with a linearizable read, which waits for an election
     * that is under way, and detects a leader that has lost its majority.
     */
    static ClusterHealth of(KvClient client, List<String> endpoints) {
        List<String> problems = new ArrayList<>();
        long confirmed = 0;
        try {
            confirmed = confirmedRevision(client, "default");
        } catch (KvException why) {
            if (why.reason() == Reason.CANCELLED || ErrorMessages.isDenial(why)) throw why;
            problems.add(ErrorMessages.cause(why));
        }
        MemberStatuses cluster = MemberStatuses.fetch(client, endpoints);
        Optional<MemberStatus> best = cluster.mostUpToDate();
        String leader = best.map(MemberStatus::leader).orElse("");
        boolean serves = problems.isEmpty() && !leader.isEmpty();
        List<String> reachable = new ArrayList<>();
        for (MemberStatus.Peer member : best.map(MemberStatus::members).orElse(List.of())) {
            problems.addAll(problems(member.id(), cluster, confirmed));
            if (cluster.statusOf(member.id()).isPresent()) reachable.add(member.id());
        }
        List<GroupView> groups = GroupView.fetch(client, cluster);
        List<Placement.Group> placed =
                serves || !areOnAll(groups, reachable) ? PlacedGroups.of(client) : List.of();
        for (Placement.Group group : placed) {
            if (group.isLost()
                    || groups.stream().noneMatch(view -> view.number() == group.number()))
                problems.add(PlacedGroups.whySilent(group));
        }
        for (GroupView group : groups) {
            if (group.number() == Groups.FIRST) continue;
            List<String> holders = PlacedGroups.replicas(placed, group.number()).orElse(reachable);
            problems.addAll(problems(group, holders.stream().filter(reachable::contains).toList()));
        }
        boolean hasLostData = placed.stream().anyMatch(Placement.Group::isLost);
        return new ClusterHealth(
                serves, hasLostData, leader, problems.stream().distinct().toList());
    }

    private static boolean areOnAll(List<GroupView> groups, List<String> members) {
        return groups.stream().allMatch(group -> group.byMember().keySet().containsAll(members));
    }

    /**
     * Makes a linearizable read of the keyspace, and returns the read's revision. That revision
     * includes all acknowledged writes.
     *
     * @throws KvException if no majority of the members confirms the read
     */
    public static long confirmedRevision(KvClient client, String keyspace) {
        // For a non-default keyspace, describe the keyspace: that is a linearizable read too. A get
        // would need a key that is stored in the right consensus group.
        if (!keyspace.equals("default"))
            return client.keyspaces().describe(keyspace).header().revision();
        var latest = client.options().withConsistency(Consistency.LINEARIZABLE);
        try {
            KvClient reader = client.with(latest).keyspace(keyspace);
            return reader.get(Bytes.utf8("any")).header().revision();
        } catch (KvException why) {
            if (!ErrorMessages.isDenial(why)) throw why;
            // This user may not read keys. List the keyspaces instead: that is also a linearizable
            // read.
            return client.keyspaces().list().header().revision();
        }
    }

    private static List<String> problems(String id, MemberStatuses cluster, long confirmed) {
        Optional<MemberStatus> own = cluster.statusOf(id);
        if (own.isEmpty()) return List.of(id + whyNoStatus(id, cluster));
        long lag = confirmed - own.get().header().revision();
        List<String> problems = new ArrayList<>();
        problem(own.get().role(), own.get().leader(), lag)
                .ifPresent(what -> problems.add(id + what));
        own.get().problems().forEach(what -> problems.add(id + " " + what));
        return problems;
    }

    /**
     * Why a member returned no status, as text to append to the member's name. A lost disk is
     * recognized by the error's text, because there is no reason code for a lost disk.
     */
    private static String whyNoStatus(String id, MemberStatuses cluster) {
        for (MemberStatuses.Row row : cluster.rows()) {
            if (row.failure().isEmpty() || !cluster.nameOf(row).equals(Optional.of(id))) continue;
            if (row.failure().get().reason() == Reason.STATE_UNSOUND) return " has wrong data";
            if (row.problem().contains(LOST_DISK)) return " " + LOST_DISK;
        }
        return " does not answer";
    }

    /**
     * The problems that the reachable members have in one consensus group. The metadata group
     * (group 1) is checked separately, from each member's own status.
     */
    static List<String> problems(GroupView group, List<String> members) {
        String name = "group " + group.number();
        if (!group.hasLeader()) return List.of(name + " has no leader");
        List<String> problems = new ArrayList<>();
        for (String id : members) {
            GroupStatus own = group.byMember().get(id);
            if (own == null) {
                problems.add(id + " does not hold " + name + " yet");
                continue;
            }
            problem(own.role(), own.leader(), group.best().revision() - own.revision())
                    .ifPresent(what -> problems.add(id + what + " in " + name));
        }
        return problems;
    }

    private static Optional<String> problem(
            MemberStatus.Role role, String leader, long lagRevisions) {
        if (role == MemberStatus.Role.MENDING) return Optional.of(" is mending");
        if (leader.isEmpty()) return Optional.of(" knows no leader");
        return lagRevisions > LAG_REVISIONS_MAX ? Optional.of(" is catching up") : Optional.empty();
    }

    /** The health as one word for scripts: healthy, degraded or unavailable. */
    private String verdict() {
        if (!serves) return "unavailable";
        return problems.isEmpty() ? "healthy" : "degraded";
    }

    /** The verdict, the leader and the problems as one line of text. */
    String summary() {
        List<String> facts = new ArrayList<>(problems);
        if (serves) facts.addFirst(leader + " leads");
        return verdict() + ": " + String.join("; ", facts);
    }

    void fields(Json json) {
        json.field("health", verdict()).field("leader", leader).field("problems", problems);
    }
}
