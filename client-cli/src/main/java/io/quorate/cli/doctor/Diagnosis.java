package io.quorate.cli.doctor;

import io.quorate.v1.DirectoryReport;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the facts that the doctor has collected into findings: faults and warnings, with the steps
 * to fix them. This is a pure function.
 *
 * <p>Each check, such as {@link LostData}, gives its advice as if nothing else were wrong. But some
 * faults block the repair of others, for example an unreachable member or a group without a leader.
 * Repair commands would then be refused, or would lose more data than necessary. So a blocked
 * finding shows the steps that fix the blocking fault, instead of its own steps.
 *
 * @param findings the findings, worst first
 */
record Diagnosis(ClusterView cluster, List<Finding> findings) {

    /** The faults that must be fixed before any other, in this order. */
    private static final List<Finding.Kind> PREREQUISITES =
            List.of(
                    Finding.Kind.STALE_MEMBER,
                    Finding.Kind.MEMBER_DOWN,
                    Finding.Kind.MEMBER_UNREACHABLE,
                    Finding.Kind.OTHER_CLUSTER,
                    Finding.Kind.DISK_HANGS,
                    Finding.Kind.DISK_FULL,
                    Finding.Kind.FILE_LIMIT,
                    Finding.Kind.NETWORK_CUT,
                    Finding.Kind.LOST_CLUSTER,
                    Finding.Kind.LOST_MAJORITY,
                    Finding.Kind.NO_LEADER);

    /**
     * The faults that the operator fixes on a member's own machine, whatever state the cluster is
     * in.
     */
    private static final Set<Finding.Kind> LOCAL =
            EnumSet.of(
                    Finding.Kind.STALE_MEMBER,
                    Finding.Kind.MEMBER_DOWN,
                    Finding.Kind.MEMBER_UNREACHABLE,
                    Finding.Kind.OTHER_CLUSTER,
                    Finding.Kind.DISK_HANGS,
                    Finding.Kind.DISK_FULL,
                    Finding.Kind.FILE_LIMIT,
                    Finding.Kind.NETWORK_CUT,
                    Finding.Kind.WRONG_CLOCK,
                    Finding.Kind.CERTIFICATE_EXPIRED);

    static Diagnosis of(Facts facts) {
        var cluster = new ClusterView(facts);
        if (cluster.groups.isEmpty())
            return new Diagnosis(cluster, List.of(AbsentMembers.noAnswer(cluster)));
        List<Finding> findings =
                Stream.of(
                                AbsentMembers.of(
                                        cluster, more -> of(facts.withGone(more)).firstSteps()),
                                MachineFaults.of(cluster),
                                LostMajority.of(cluster),
                                LostData.of(cluster),
                                Divisions.of(cluster),
                                Replacements.of(cluster),
                                Repairs.of(cluster),
                                Warnings.of(cluster))
                        .flatMap(List::stream)
                        .map(finding -> afterDivision(cluster, finding))
                        .map(finding -> withoutGuesses(cluster, finding))
                        .map(finding -> withCautions(cluster, finding))
                        .sorted(Comparator.comparing(Finding::kind))
                        .toList();
        return new Diagnosis(cluster, ordered(findings));
    }

    boolean isHealthy() {
        return findings.stream().noneMatch(Finding::isFault);
    }

    /** Whether any step that is advised for a fault loses data. */
    boolean losesData() {
        return findings.stream()
                .filter(Finding::isFault)
                .flatMap(finding -> finding.steps().stream())
                .anyMatch(step -> !step.losses().isEmpty());
    }

    /**
     * One repair step for each fault, without duplicates. Picks the fault's first step, but skips
     * "start the stopped members" if the fault has another step. Those members might fail to start,
     * so the operator needs to see the alternative and what data it would lose.
     */
    private List<Step> firstSteps() {
        return findings.stream()
                .filter(Finding::isFault)
                .map(finding ->
                        finding.steps().stream()
                                .filter(step -> step.kind() != Step.Kind.START_MEMBERS)
                                .findFirst()
                                .orElse(finding.steps().getFirst()))
                .distinct()
                .toList();
    }

    private static List<Finding> ordered(List<Finding> findings) {
        Optional<Finding> first =
                findings.stream()
                        .filter(finding -> PREREQUISITES.contains(finding.kind()))
                        .min(
                                Comparator.comparingInt(
                                        finding -> PREREQUISITES.indexOf(finding.kind())));
        if (first.isPresent())
            return findings.stream()
                    .map(finding ->
                            finding.isFault() && !LOCAL.contains(finding.kind())
                                    ? finding.withSteps(first.get().steps())
                                    : finding)
                    .toList();
        Optional<Finding> tooFew =
                findings.stream()
                        .filter(finding -> finding.kind() == Finding.Kind.TOO_FEW_MEMBERS)
                        .findAny();
        // Order: first the faults that need an action, then the faults whose advice is to wait,
        // then the warnings. Waiting may not help until the operator has taken those actions.
        return findings.stream()
                .map(finding ->
                        finding.kind() == Finding.Kind.TOO_FEW_COPIES && tooFew.isPresent()
                                ? finding.withSteps(tooFew.get().steps())
                                : finding)
                .sorted(
                        Comparator.comparing((Finding finding) -> !finding.isFault())
                                .thenComparing(finding ->
                                        finding.isFault()
                                                && finding.steps().getFirst().kind()
                                                        == Step.Kind.WAIT))
                .toList();
    }

    /**
     * Warnings that are put before each step that loses data. They ask the operator to rule out
     * what the doctor cannot detect: a volume that is merely not mounted, or an outdated {@code kvd
     * --inspect} report.
     */
    private static List<String> cautions(ClusterView cluster) {
        List<String> cautions = new ArrayList<>();
        List<Node> wiped =
                cluster.where(node ->
                        node.is(Node.State.WIPED) && !cluster.facts.gone().contains(node.id()));
        if (!wiped.isEmpty())
            cautions.add(
                    "First check --data-dir and its volume on %s. If the data is only not mounted,"
                                    .formatted(Node.names(wiped))
                            + " mount it, restart kvd, and ask again without its old report.");
        for (Node node : cluster.nodes())
            cluster.reportOn(node).ifPresent(report -> cautions.add(ageOf(report)));
        return cautions;
    }

    private static String ageOf(DirectoryReport report) {
        Instant time = Instant.ofEpochMilli(report.getInspectedAtMillis());
        return ("The report on %s is of %s: if the node has run since, ask again without it."
                        + " Otherwise first copy its data directory.")
                .formatted(PartialFacts.idOf(report), time.truncatedTo(ChronoUnit.SECONDS));
    }

    private static Finding withCautions(ClusterView cluster, Finding finding) {
        String check = String.join(" ", cautions(cluster));
        if (check.isEmpty()) return finding;
        return finding.withSteps(
                finding.steps().stream()
                        .map(step -> step.losses().isEmpty() ? step : step.after(check))
                        .toList());
    }

    /**
     * Replaces the steps for recovering a lost keyspace with steps that repair the metadata group
     * (group 1), if that group's replicas have diverged. Recovering a keyspace needs a write to the
     * metadata group, which accepts no writes while its replicas differ.
     */
    private static Finding afterDivision(ClusterView cluster, Finding finding) {
        boolean isLost =
                finding.kind() == Finding.Kind.LOST_GROUP
                        || finding.kind() == Finding.Kind.LOST_RING;
        return isLost && cluster.first().isDivided()
                ? finding.withSteps(Divisions.of(cluster).getFirst().steps())
                : finding;
    }

    /**
     * Replaces a finding's steps with the advice to upgrade, if those steps could lose data and
     * some member runs an older release. That release does not report what data the member holds,
     * so the doctor cannot tell which steps would lose the least.
     */
    private static Finding withoutGuesses(ClusterView cluster, Finding finding) {
        List<Node> older = cluster.in(Node.State.OLDER_RELEASE);
        if (older.isEmpty() || finding.kind() == Finding.Kind.MEMBER_DOWN) return finding;
        Set<Finding.Kind> compares =
                EnumSet.of(Finding.Kind.LOST_MAJORITY, Finding.Kind.LOST_CLUSTER);
        if (!compares.contains(finding.kind())
                && finding.steps().stream().allMatch(step -> step.losses().isEmpty()))
            return finding;
        return finding.withSteps(
                List.of(
                        Step.manual(
                                "Upgrade "
                                        + Node.names(older)
                                        + ". An older release does not tell what its disk holds,"
                                        + " so the doctor cannot say which way keeps the most.",
                                Node.ids(older))));
    }
}
