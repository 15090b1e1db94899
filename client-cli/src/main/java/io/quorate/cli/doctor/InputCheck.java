package io.quorate.cli.doctor;

import io.quorate.v1.DirectoryReport;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the operator's {@code --endpoints}, {@code --gone} and {@code --inspected} against what
 * the cluster reports. No advice would be safe if these options contradicted the cluster.
 */
final class InputCheck {

    private InputCheck() {}

    static Optional<String> whyRefused(Facts facts) {
        var cluster = new ClusterView(facts);
        return twoClusters(facts)
                .or(() ->
                        facts.gone().stream()
                                .flatMap(id -> whyNotGone(cluster, id).stream())
                                .findFirst())
                .or(() ->
                        facts.inspected().stream()
                                .flatMap(report -> whyNotOfCluster(cluster, report).stream())
                                .findFirst());
    }

    private static Optional<String> twoClusters(Facts facts) {
        SortedMap<Long, List<String>> byCluster = new TreeMap<>();
        for (Facts.Answer answer : facts.answers()) {
            if (facts.isFromEndpoint(answer))
                byCluster
                        .computeIfAbsent(answer.clusterId(), _ -> new ArrayList<>())
                        .add(describe(answer));
        }
        if (byCluster.size() < 2) return Optional.empty();
        return Optional.of(
                "the endpoints are of several clusters: "
                        + byCluster.entrySet().stream()
                                .map(entry ->
                                        "%016x has %s"
                                                .formatted(
                                                        entry.getKey(),
                                                        String.join(", ", entry.getValue())))
                                .collect(Collectors.joining("; "))
                        + ". Name those of one");
    }

    private static String describe(Facts.Answer answer) {
        String node = answer.id() + " at " + answer.address().orElseThrow();
        return answer.facts().getBlockedBy().isEmpty()
                ? node
                : node
                        + " (which has no data, and may lack --restore-from or --join:"
                        + " ask it alone)";
    }

    private static Optional<String> whyNotGone(ClusterView cluster, String id) {
        if (cluster.facts.inspected().stream()
                .anyMatch(report ->
                        PartialFacts.idOf(report).equals(id)
                                && !Census.isEmpty(report)
                                && report.getGroupsCount() > 0
                                && (report.getWouldStart() || report.getCanBeSoleSurvivor())))
            return Optional.of(
                    "--gone names "
                            + id
                            + ", but its report shows a directory that still has data");
        Optional<Node> node = cluster.node(id);
        if (node.isPresent())
            return node.filter(eachNode -> eachNode.isUp() || eachNode.is(Node.State.UNREACHABLE))
                    .map(_ ->
                            "--gone names "
                                    + id
                                    + ", which still runs: stop it, or do not name it");
        if (!cluster.hasLog() || cluster.status.getRemovedIdsList().contains(id))
            return Optional.empty();
        return Optional.of(
                "--gone names "
                        + id
                        + ", which is no member. The members are "
                        + Node.names(cluster.where(Node::isMember))
                        + ". Correct the name, or leave it out");
    }

    private static Optional<String> whyNotOfCluster(ClusterView cluster, DirectoryReport report) {
        String id = PartialFacts.idOf(report);
        String subject = "the report on " + report.getPath();
        if (id.isEmpty())
            return Optional.of(
                    subject
                            + " does not say whose directory that is: run 'kvd --inspect' with"
                            + " the node's --id");
        if (cluster.facts.inspected().stream()
                .anyMatch(other -> !other.equals(report) && PartialFacts.idOf(other).equals(id)))
            return Optional.of("two reports are of " + id + ": give only the last");
        if (cluster.groups.isEmpty()) return Optional.empty();
        long own = cluster.status.getHeader().getClusterId();
        if (report.hasClusterId() && report.getClusterId() != own && !Census.isEmpty(report))
            return Optional.of(
                    "%s is of cluster %016x, and this is cluster %016x"
                            .formatted(subject, report.getClusterId(), own));
        // Skip the membership check below if all logs are empty, both the cluster's and the
        // inspected node's. In that case all disks may have been wiped. A wiped cluster knows only
        // its initial members, so it would not recognize a member that was added later.
        if (!cluster.hasLog()
                && report.getGroupsList().stream().allMatch(group -> group.getLastIndex() == 0))
            return Optional.empty();
        boolean isKnown =
                cluster.node(id).isPresent() || cluster.status.getRemovedIdsList().contains(id);
        if (isKnown) return Optional.empty();
        return Optional.of(
                subject
                        + " is of "
                        + id
                        + ", which is no member that the others know."
                        + " If it was added last, it may have the newest data: start it, and ask"
                        + " again without the report");
    }
}
