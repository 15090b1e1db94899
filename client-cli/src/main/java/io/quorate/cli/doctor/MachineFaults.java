package io.quorate.cli.doctor;

import io.quorate.v1.ClockOffset;
import io.quorate.v1.Liveness;
import io.quorate.v1.Member;
import io.quorate.v1.MemberFacts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Finds the faults of running members' machines (disk, file limit, clock, certificates), and of the
 * network between them.
 */
final class MachineFaults {

    /**
     * How much disk space the doctor tells the operator to free. A member with a full disk accepts
     * writes again once 160 MiB are free; the rest is headroom.
     */
    private static final long FREE_BYTES = 256L << 20;

    /** The clock offset beyond which a member stops trusting its own clock. */
    private static final long CLOCK_OFFSET_MICROS_MAX = 250_000;

    private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(14);

    static final String RENEW =
            "Put new certificates into its --tls-dir, as from 'kvctl cert'. It reloads them within"
                    + " 10 seconds.";

    private MachineFaults() {}

    static List<Finding> of(ClusterView cluster) {
        List<Finding> findings = new ArrayList<>();
        List<Node> full = cluster.where(node -> node.isUp() && node.facts().getDiskFull());
        if (!full.isEmpty()) findings.add(fullDisks(full));
        for (Node node : cluster.where(Node::isUp)) {
            addLimits(node, findings);
            addCertificates(node, findings);
            wrongClock(node).ifPresent(findings::add);
        }
        networkCut(cluster).ifPresent(findings::add);
        return findings;
    }

    private static Finding manual(
            Finding.Kind kind, Node node, String cause, String cost, String remedy) {
        List<String> id = List.of(node.id());
        return new Finding(kind, cause, cost, id, List.of(), List.of(Step.manual(remedy, id)));
    }

    private static Finding fullDisks(List<Node> full) {
        var free =
                Step.of(
                        Step.Kind.FREE_SPACE,
                        "Free space: delete a spare file, or enlarge the volume. If the"
                                + " history takes the space, 'kvctl compact REVISION --physical'"
                                + " works on a full disk too.",
                        full.stream()
                                .<Action>map(node -> new Action.FreeSpace(node.id(), FREE_BYTES))
                                .toList());
        return new Finding(
                Finding.Kind.DISK_FULL,
                "The disk is full on " + Node.names(full) + ".",
                "A keyspace takes no writes while too few of its replicas have space. Reads go on.",
                Node.ids(full),
                List.of(),
                List.of(free));
    }

    private static void addLimits(Node node, List<Finding> findings) {
        MemberFacts facts = node.facts();
        if (facts.getDiskHangs())
            findings.add(
                    manual(
                            Finding.Kind.DISK_HANGS,
                            node,
                            "The disk of " + node.id() + " hangs.",
                            "The member stores nothing, as if it were down.",
                            "Mend the disk. If it is broken, stop "
                                    + node.id()
                                    + ", and ask again with --gone "
                                    + node.id()
                                    + "."));
        if (facts.getUnopenedGroupsCount() > 0)
            findings.add(
                    manual(
                            Finding.Kind.FILE_LIMIT,
                            node,
                            node.id()
                                    + " may open too few files for "
                                    + Words.count(facts.getUnopenedGroupsCount(), "group")
                                    + ".",
                            "They lack this replica, and its write-ahead log grows.",
                            "Raise its limit on open files (ulimit -n) to at least"
                                    + " 4096, and restart it."));
        if (!facts.getBlockedBy().isEmpty())
            findings.add(
                    manual(
                            Finding.Kind.OTHER_CLUSTER,
                            node,
                            node.id()
                                    + " would begin an empty cluster, but "
                                    + facts.getBlockedBy()
                                    + " holds the data of another one.",
                            node.id() + " serves nothing.",
                            "To add it to that cluster, run 'kvctl member add' there,"
                                    + " and start it with --join and an empty --data-dir. To"
                                    + " restore a backup, give every member the same"
                                    + " --restore-from."));
        if (node.is(Node.State.OLDER_RELEASE) && facts.getStatus().getProblemsCount() > 0)
            findings.add(
                    manual(
                            Finding.Kind.MEMBER_PROBLEM,
                            node,
                            node.id()
                                    + " "
                                    + String.join(", and ", facts.getStatus().getProblemsList())
                                    + ".",
                            "Its release does not tell what that costs.",
                            "See its log, and 'kvctl health'."));
    }

    private static void addCertificates(Node node, List<Finding> findings) {
        Duration left = Duration.ofSeconds(node.facts().getCertificateSecondsLeft());
        if (left.isNegative())
            findings.add(
                    manual(
                            Finding.Kind.CERTIFICATE_EXPIRED,
                            node,
                            "A certificate of " + node.id() + " has expired.",
                            "The connections that depend on it fail.",
                            RENEW));
        else if (node.facts().hasCertificateSecondsLeft() && left.compareTo(CERTIFICATE_NOTICE) < 0)
            findings.add(
                    manual(
                            Finding.Kind.CERTIFICATE_EXPIRES,
                            node,
                            "A certificate of "
                                    + node.id()
                                    + " expires in "
                                    + (left.toDays() > 1
                                            ? left.toDays() + " days."
                                            : "less than "
                                                    + Words.count(left.toHours() + 1, "hour")
                                                    + "."),
                            "The connections that depend on it will fail then.",
                            RENEW));
        if (node.facts().getRefusesCertificates())
            findings.add(
                    manual(
                            Finding.Kind.CERTIFICATE_REFUSED,
                            node,
                            node.id()
                                    + " refuses the certificates in its --tls-dir, and uses"
                                    + " earlier ones.",
                            "It would not start again.",
                            "Mend the files. Its log says what is wrong with them."));
    }

    private static Optional<Finding> wrongClock(Node node) {
        ClockOffset clock =
                node.facts().getStatus().getMembersList().stream()
                        .filter(member -> member.getId().equals(node.id()))
                        .map(Member::getClock)
                        .findAny()
                        .orElse(ClockOffset.getDefaultInstance());
        long offsetMicros = Math.abs(clock.getOffsetMicros());
        if (offsetMicros - clock.getErrorMicros() <= CLOCK_OFFSET_MICROS_MAX)
            return Optional.empty();
        String direction = clock.getOffsetMicros() > 0 ? "ahead" : "behind";
        return Optional.of(
                manual(
                        Finding.Kind.WRONG_CLOCK,
                        node,
                        "The clock of %s is %s ms %s."
                                .formatted(node.id(), offsetMicros / 1_000, direction),
                        "Consensus does not depend on it, but certificates do, and in quorum"
                                + " keyspaces times to live and last-writer-wins.",
                        "Run NTP on its machine."));
    }

    private static Optional<Finding> networkCut(ClusterView cluster) {
        var members = new TreeSet<String>();
        List<String> cuts = new ArrayList<>();
        for (Node node : cluster.where(Node::isUp)) {
            List<String> missed =
                    node.facts().getStatus().getMembersList().stream()
                            .filter(member ->
                                    !member.getConnected()
                                            || member.getLiveness() == Liveness.LIVENESS_DEAD)
                            .map(Member::getId)
                            .filter(id -> cluster.node(id).filter(Node::isUp).isPresent())
                            .toList();
            if (missed.isEmpty()) continue;
            members.add(node.id());
            members.addAll(missed);
            cuts.add(node.id() + " does not reach " + String.join(", ", missed));
        }
        if (cuts.isEmpty()) return Optional.empty();
        List<String> ids = List.copyOf(members);
        return Optional.of(
                new Finding(
                        Finding.Kind.NETWORK_CUT,
                        "Members are up, but " + String.join("; ", cuts) + ".",
                        "A member that is cut off from a majority takes no writes, and"
                                + " falls behind.",
                        ids,
                        List.of(),
                        List.of(
                                Step.manual(
                                        "If a member has just started, ask again in a"
                                                + " moment. Otherwise mend the network between"
                                                + " their peer addresses. Their logs say if they"
                                                + " refuse each other, as for a certificate.",
                                        ids))));
    }
}
