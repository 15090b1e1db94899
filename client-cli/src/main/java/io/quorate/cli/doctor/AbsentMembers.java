package io.quorate.cli.doctor;

import io.quorate.v1.DirectoryReport;
import io.quorate.wire.HandshakeErrors;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the members that do not answer the doctor, and the removed members that are still running.
 */
final class AbsentMembers {

    static final String IF_NO_START =
            " If one does not stay up or answer, stop it, run 'kvd --inspect > FILE'"
                    + " with its usual flags, and ask again with --inspected FILE.";

    private static final String ONLY_IF_ALL_ARE_LOST =
            "Be sure that no member has its disk, also none that is only not mounted. The doctor"
                    + " has asked only --endpoints, so add any other member there, and ask again."
                    + " If none is left:";

    private AbsentMembers() {}

    /**
     * Returns the findings about absent and removed members.
     *
     * @param ifGone takes member ids, and returns the steps that the doctor would advise if those
     *     members were also permanently gone
     */
    static List<Finding> of(ClusterView cluster, Function<List<String>, List<Step>> ifGone) {
        List<Finding> findings = new ArrayList<>();
        silent(cluster, ifGone).ifPresent(findings::add);
        for (Node node : cluster.in(Node.State.UNREACHABLE)) findings.add(unreachable(node));
        for (Node node : cluster.in(Node.State.REMOVED))
            removed(cluster, node).ifPresent(findings::add);
        return findings;
    }

    /** The doctor's only finding if no node has reported who the cluster's members are. */
    static Finding noAnswer(ClusterView cluster) {
        Facts facts = cluster.facts;
        String why =
                Stream.concat(
                                facts.failures().stream()
                                        .map(failure -> failure.address() + ": " + failure.why()),
                                facts.answers().stream()
                                        .map(answer -> answer.id() + " knows no members"))
                        .collect(Collectors.joining("; "));
        var lost = new TreeSet<>(facts.gone());
        lost.addAll(facts.wiped());
        facts.answers().stream()
                .filter(answer -> answer.facts().getUnconfirmed())
                .forEach(answer -> lost.add(answer.id()));
        facts.inspected().stream()
                .filter(report -> Census.isEmpty(report) || cluster.census.isDamaged(report))
                .map(PartialFacts::idOf)
                .forEach(lost::add);
        // Report the cluster as lost only if there is evidence of a lost disk: the operator has
        // passed --gone or --inspected, or a node says that it was wiped. An empty data directory
        // on a running node is not enough, because that node might be new and waiting to join.
        boolean isDisaster =
                !facts.gone().isEmpty() || !facts.wiped().isEmpty() || !facts.inspected().isEmpty();
        if (isDisaster && lost.size() >= facts.endpoints().size())
            return new Finding(
                    Finding.Kind.LOST_CLUSTER,
                    "No member answers, and as many are lost ("
                            + String.join(", ", lost)
                            + ") as there are endpoints ("
                            + why
                            + ").",
                    "If those were all members, only a backup has the data.",
                    List.copyOf(lost),
                    List.of(),
                    List.of(Restores.ofCluster(cluster).after(ONLY_IF_ALL_ARE_LOST)));
        var start =
                Step.of(
                        Step.Kind.START_MEMBERS,
                        "Check --endpoints, --tls-dir and --timeout."
                                + " Start all members that still have their"
                                + " disks, and none on an empty one."
                                + IF_NO_START,
                        List.of(new Action.Start(Action.Start.ALL, List.of())));
        return new Finding(
                Finding.Kind.NO_ANSWER,
                "No member answers (" + why + ").",
                "The doctor cannot tell whether any keyspace is served.",
                List.of(),
                List.of(),
                List.of(start, Restores.ofCluster(cluster).after(ONLY_IF_ALL_ARE_LOST)));
    }

    private static Optional<Finding> silent(
            ClusterView cluster, Function<List<String>, List<Step>> ifGone) {
        List<Node> silent = cluster.in(Node.State.SILENT);
        List<String> former =
                cluster.neededFormerMembers().stream()
                        .filter(id ->
                                cluster.node(id).isEmpty() && !cluster.facts.gone().contains(id))
                        .toList();
        List<String> ids = Stream.concat(Node.ids(silent).stream(), former.stream()).toList();
        if (ids.isEmpty()) return Optional.empty();
        String cause =
                Stream.concat(
                                silent.stream()
                                        .map(node ->
                                                node.id()
                                                        + " does not answer"
                                                        + (node.detail().isEmpty()
                                                                ? "."
                                                                : " (" + node.detail() + ").")),
                                former.stream()
                                        .map(id ->
                                                id
                                                        + " was removed and does not"
                                                        + " answer, but a keyspace needs"
                                                        + " its disk."))
                        .collect(Collectors.joining(" "));
        List<String> stopped =
                ClusterView.keyspaces(
                        cluster.groups(GroupState::lacksMajority),
                        cluster.rings(RingState::lacksQuorum));
        String cost =
                stopped.isEmpty()
                        ? "No keyspace has stopped for that, but the next failure may stop some."
                        : "Too few replicas are up in " + Words.keyspaces(stopped) + ".";
        return Optional.of(
                new Finding(
                        Finding.Kind.MEMBER_DOWN,
                        cause,
                        cost,
                        ids,
                        stopped,
                        List.of(
                                start(cluster, ids),
                                declareGone(cluster, ids, ifGone.apply(ids)))));
    }

    private static Step start(ClusterView cluster, List<String> ids) {
        List<String> sentences = new ArrayList<>(List.of("Start " + String.join(", ", ids) + "."));
        List<Action> actions = new ArrayList<>();
        for (String id : ids) {
            Optional<String> obstacle = obstacle(cluster, id);
            obstacle.ifPresent(sentences::add);
            if (obstacle.isPresent()) actions.add(new Action.Manual(toCheck(cluster, id)));
            Optional<Node> added =
                    cluster.node(id).filter(node -> !node.isVoter() && isUnmet(cluster, node));
            actions.add(
                    added.isPresent()
                            ? join(cluster, added.get())
                            : new Action.Start(id, List.of()));
        }
        return Step.of(Step.Kind.START_MEMBERS, String.join(" ", sentences) + IF_NO_START, actions);
    }

    /**
     * The machines that the operator should check to find out why member {@code id} does not
     * answer. The list always includes that member's own machine.
     *
     * <p>A member whose copy of the cluster metadata (group 1) is damaged cannot answer until other
     * members repair the copy. In that case the list also includes all running members.
     */
    private static List<String> toCheck(ClusterView cluster, String id) {
        boolean waitsForRepair =
                cluster.facts.inspected().stream()
                        .filter(report -> PartialFacts.idOf(report).equals(id))
                        .anyMatch(Census::hasDamagedFirstStore);
        List<String> others = waitsForRepair ? Node.ids(cluster.where(Node::isUp)) : List.of();
        return Stream.concat(Stream.of(id), others.stream()).toList();
    }

    private static Action join(ClusterView cluster, Node node) {
        return new Commands(cluster)
                .join(node.id(), node.listing().getPeerAddress(), cluster.siteOf(node), "");
    }

    /**
     * Advice on how to fix a problem that keeps member {@code id} from serving, although its data
     * is not lost. The problem is taken from the member's {@code kvd --inspect} report. Empty if
     * there is no report, or the report shows no such problem.
     */
    private static Optional<String> obstacle(ClusterView cluster, String id) {
        for (DirectoryReport report : cluster.facts.inspected()) {
            if (!PartialFacts.idOf(report).equals(id)) continue;
            String advice = "First mend what stops " + id + ", whose data may be intact: ";
            if (report.getObstaclesCount() > 0)
                return Optional.of(advice + report.getObstacles(0).getMessage() + ".");
            if (Census.hasDamagedFirstStore(report))
                return Optional.of(
                        id
                                + " answers no client until the others have repaired its store,"
                                + " so first check the network between them.");
        }
        return Optional.empty();
    }

    /**
     * Whether {@code node} has never contacted the cluster: some members are up, and none of them
     * knows the node's disk id (incarnation).
     */
    private static boolean isUnmet(ClusterView cluster, Node node) {
        List<Node> up = cluster.where(Node::isUp);
        return !up.isEmpty()
                && up.stream()
                        .flatMap(eachNode -> eachNode.facts().getStatus().getMembersList().stream())
                        .noneMatch(member ->
                                member.getId().equals(node.id()) && member.getIncarnation() != 0);
    }

    private static Step declareGone(ClusterView cluster, List<String> ids, List<Step> following) {
        Facts facts = cluster.facts.withGone(ids);
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                "doctor",
                                "--gone",
                                String.join(",", facts.gone()),
                                "--endpoints",
                                String.join(",", facts.endpoints())));
        facts.backups()
                .ifPresent(backups -> Collections.addAll(argv, "--backups", backups.destination()));
        facts.reportFiles()
                .forEach(file -> Collections.addAll(argv, "--inspected", file.toString()));
        List<Loss> losses = new ArrayList<>();
        following.forEach(step -> losses.addAll(step.losses()));
        String caution = "";
        List<Node> unmet =
                cluster.where(node ->
                        ids.contains(node.id()) && node.isVoter() && isUnmet(cluster, node));
        if (following.stream().anyMatch(step -> step.kind() == Step.Kind.RESTORE_CLUSTER)) {
            caution = " No other member has the data, so that way is a restore from a backup.";
        } else if (!unmet.isEmpty()) {
            caution =
                    " The members have never met "
                            + Node.names(unmet)
                            + ". If they have begun again on empty disks, the earlier data is only"
                            + " there.";
            losses.add(Loss.IN_EVERY_KEYSPACE);
        }
        return Step.of(
                        Step.Kind.DECLARE_GONE,
                        "If "
                                + String.join(", ", ids)
                                + " will never come back, say so, and the doctor shows the way"
                                + " on."
                                + caution,
                        List.of(new Action.Kvctl(argv)))
                .losing(losses.stream().distinct().toList())
                .tearing(
                        following.stream()
                                .flatMap(step -> step.torn().stream())
                                .distinct()
                                .toList());
    }

    private static Finding unreachable(Node node) {
        List<String> id = List.of(node.id());
        String remedy =
                node.detail().contains(HandshakeErrors.PREFIX)
                        ? "Check your --tls-dir. If the fault is in the node's certificate, do not"
                                + " stop the node. "
                                + MachineFaults.RENEW
                        : "Ask again with a longer --timeout, and with its client address among the"
                                + " --endpoints. If it is cut off, mend its network. If its process"
                                + " is frozen, stop it.";
        return new Finding(
                Finding.Kind.MEMBER_UNREACHABLE,
                node.id()
                        + " runs, but gives kvctl no facts"
                        + (node.detail().isEmpty() ? "." : " (" + node.detail() + ")."),
                "The doctor cannot tell what it has, and so advises no change.",
                id,
                List.of(),
                List.of(Step.manual(remedy, id)));
    }

    /**
     * Whether a removed member now runs as a separate cluster (split brain), because an operator
     * ran disaster recovery on that member. Each disaster recovery gives the data a new timeline
     * id. So the member has split off if it has a leader, and this cluster does not know the
     * member's latest timeline id.
     */
    private static boolean hasForked(ClusterView cluster, Node node) {
        List<Long> own = node.facts().getHistoriesList();
        return Node.epochOf(node.facts()) > 0
                && !node.facts().getRemoved()
                && !node.facts().getStatus().getLeader().isEmpty()
                && !own.isEmpty()
                && !cluster.census.reference().getHistoriesList().contains(own.getLast());
    }

    private static Finding forked(ClusterView cluster, Node node) {
        var commands = new Commands(cluster);
        String others = Node.names(cluster.where(Node::isMember));
        List<Action> actions =
                List.of(
                        commands.kvctl(
                                List.of(node),
                                List.of("backup", "save", commands.file(node.id(), "backups"))),
                        new Action.Stop(node.id()));
        Step stop =
                Step.of(
                                Step.Kind.STOP_MEMBER,
                                ("The doctor cannot tell which side to keep. To keep %s, save the"
                                                + " data of %s, and stop that node for good. Or do"
                                                + " the same with the other side.")
                                        .formatted(others, node.id()),
                                actions)
                        .losing(List.of(Loss.IN_EVERY_KEYSPACE));
        return new Finding(
                Finding.Kind.STALE_MEMBER,
                "There are two clusters: %s has recovered without %s, and the other way round."
                        .formatted(node.id(), others),
                "Each takes writes that the other never gets.",
                List.of(node.id()),
                List.of(),
                List.of(stop));
    }

    private static Optional<Finding> removed(ClusterView cluster, Node node) {
        boolean isNeeded =
                cluster.takesPart(node)
                        && !node.isMember()
                        && Stream.concat(
                                        cluster.groups.stream().map(GroupState::holders),
                                        cluster.rings.stream().map(RingState::holders))
                                .anyMatch(holders -> holders.contains(node.id()));
        if (isNeeded || cluster.neededFormerMembers().contains(node.id())) return Optional.empty();
        if (hasForked(cluster, node)) return Optional.of(forked(cluster, node));
        if (!cluster.groups(group -> group.formerHolders().contains(node)).isEmpty())
            return Optional.empty();
        List<String> id = List.of(node.id());
        List<Step> stop =
                List.of(
                        Step.of(
                                Step.Kind.STOP_MEMBER,
                                "Stop " + node.id() + ", and keep it from starting again.",
                                List.of(new Action.Stop(node.id()))));
        return Optional.of(
                node.facts().getRemoved()
                        ? new Finding(
                                Finding.Kind.REMOVED_MEMBER,
                                node.id()
                                        + " still runs, although the cluster has gone on without"
                                        + " it.",
                                "Its clients get errors, or old data.",
                                id,
                                List.of(),
                                stop)
                        : new Finding(
                                Finding.Kind.STALE_MEMBER,
                                node.id()
                                        + " does not know that the cluster has gone on without it.",
                                "Together with other former members, it may take writes"
                                        + " that the cluster never gets.",
                                id,
                                List.of(),
                                stop));
    }
}
