package io.quorate.cli.doctor;

import io.quorate.v1.GroupReplicaFacts;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the conditions that do no harm yet but may cause trouble later, such as a missing backup.
 */
final class Warnings {

    private Warnings() {}

    static List<Finding> of(ClusterView cluster) {
        return Stream.of(
                        olderReleases(cluster),
                        loading(cluster),
                        emptiedRings(cluster),
                        missingKeyspaces(cluster),
                        noBackup(cluster),
                        scrubsOff(cluster),
                        singleCopies(cluster),
                        oneZone(cluster),
                        history(cluster))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Finding> manual(
            Finding.Kind kind,
            String cause,
            String cost,
            List<String> members,
            List<String> keyspaces,
            String remedy) {
        if (members.isEmpty() && keyspaces.isEmpty()) return Optional.empty();
        return Optional.of(
                new Finding(
                        kind,
                        cause,
                        cost,
                        members,
                        keyspaces,
                        List.of(Step.manual(remedy, members))));
    }

    private static Optional<Finding> olderReleases(ClusterView cluster) {
        List<Node> older = cluster.in(Node.State.OLDER_RELEASE);
        String cause =
                older.stream()
                        .map(node -> node.id() + " runs " + node.facts().getStatus().getVersion())
                        .collect(Collectors.joining(", "));
        return manual(
                Finding.Kind.OLDER_RELEASE,
                cause + ". Before 0.5.0, a member tells only its status.",
                "The doctor may miss faults there, and advises nothing that loses data.",
                Node.ids(older),
                List.of(),
                "Upgrade one member after the other, each when 'kvctl member can-stop ID'"
                        + " allows it.");
    }

    private static Optional<Finding> loading(ClusterView cluster) {
        List<String> keyspaces =
                ClusterView.keyspaces(
                        cluster.groups(group ->
                                group.leader()
                                        .map(group.replicas()::get)
                                        .filter(GroupReplicaFacts::getLoading)
                                        .isPresent()));
        return manual(
                Finding.Kind.KEYSPACE_LOADING,
                "A restore or an import of " + Words.keyspaces(keyspaces) + " is not finished.",
                "Such a keyspace serves nothing.",
                List.of(),
                keyspaces,
                "If that command has stopped, run it again, or delete the keyspace.");
    }

    private static Optional<Finding> emptiedRings(ClusterView cluster) {
        List<String> keyspaces = ClusterView.keyspaces(List.of(), Restores.emptiedRings(cluster));
        String names = Words.keyspaces(keyspaces);
        return manual(
                Finding.Kind.EMPTIED_KEYSPACE,
                "There are no keys in "
                        + names
                        + ", and the last backup is from before a recovery.",
                "If the recovery has emptied them, later backups lack those keys too.",
                List.of(),
                keyspaces,
                "If you have exported the keys, import that file, once. "
                        + Restores.copyOut(cluster, names, "--r 1"));
    }

    private static Optional<Finding> missingKeyspaces(ClusterView cluster) {
        List<Integer> groups = Restores.missingGroups(cluster);
        if (groups.isEmpty()) return Optional.empty();
        String flags = String.join(" ", Restores.flags(Restores.choose(cluster).orElseThrow()));
        String remedy =
                ("If you have restored those keyspaces since, or deleted them on purpose, save a"
                                + " backup. If a restore has failed, repeat it: 'kvctl backup"
                                + " fetch %s FILE %s', and 'kvctl keyspace restore FILE --from"
                                + " NAME' with its options.")
                        .formatted(Restores.destination(cluster), flags);
        return Optional.of(
                new Finding(
                        Finding.Kind.MISSING_KEYSPACE,
                        "The last backup has keyspaces in groups that the cluster no longer has: "
                                + groups.stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(", "))
                                + ".",
                        "Unless they were restored, later backups lack their keys, and retention"
                                + " deletes this one.",
                        List.of(),
                        List.of(),
                        List.of(Step.manual(remedy, List.of()))));
    }

    private static Optional<Finding> noBackup(ClusterView cluster) {
        if (cluster.facts.backups().isEmpty() || Restores.choose(cluster).isPresent())
            return Optional.empty();
        Facts.Backups backups = cluster.facts.backups().get();
        String cause =
                backups.destination() + " has no backup that is known to be of this cluster.";
        if (!backups.stored().all().isEmpty())
            cause +=
                    " If the cluster has lost all its disks and begun again, the other"
                            + " backups there have its data: see 'kvctl backup list "
                            + backups.destination()
                            + "'.";
        Action save = new Commands(cluster).kvctl("backup", "save", backups.destination());
        return Optional.of(
                new Finding(
                        Finding.Kind.NO_BACKUP,
                        cause,
                        "What all replicas lose is lost for good.",
                        List.of(),
                        List.of(),
                        List.of(Step.of(Step.Kind.SAVE_BACKUP, "Save a backup.", List.of(save)))));
    }

    private static Optional<Finding> scrubsOff(ClusterView cluster) {
        List<Node> nodes = cluster.where(node -> node.isUp() && node.facts().getNeverScrubs());
        return manual(
                Finding.Kind.SCRUBS_OFF,
                "--scrub-rate is 0 on " + Node.names(nodes) + ".",
                "Damage to a store stays unnoticed until a call reads it.",
                Node.ids(nodes),
                List.of(),
                "Once no fault is left, restart one member after the other without that flag.");
    }

    private static List<GroupState> live(ClusterView cluster, Predicate<List<String>> holders) {
        return cluster.groups(group -> !group.location.getLost() && holders.test(group.holders()));
    }

    private static Optional<Finding> singleCopies(ClusterView cluster) {
        List<String> keyspaces =
                ClusterView.keyspaces(
                        live(cluster, ids -> ids.size() == 1),
                        cluster.rings(ring -> ring.location().getCopies() == 1));
        String remedy =
                cluster.where(Node::isMember).size() < Replacements.VOTERS_MIN
                        ? "Grow the cluster to three members with 'kvctl member add'."
                        : "Raise the copies with 'kvctl group set-copies NAME 3', or in a"
                                + " quorum keyspace with 'kvctl keyspace alter NAME --copies 3'.";
        return manual(
                Finding.Kind.SINGLE_COPY,
                "There is only one copy of " + Words.keyspaces(keyspaces) + ".",
                "One lost disk loses all their keys.",
                List.of(),
                keyspaces,
                remedy);
    }

    private static Optional<Finding> oneZone(ClusterView cluster) {
        Predicate<List<String>> inOneZone =
                ids -> {
                    Set<String> zones =
                            ids.stream()
                                    .map(id ->
                                            cluster.node(id)
                                                    .map(node -> node.listing().getZone())
                                                    .orElse(""))
                                    .collect(Collectors.toSet());
                    return ids.size() > 1 && zones.size() == 1 && !zones.contains("");
                };
        List<String> keyspaces =
                ClusterView.keyspaces(
                        live(cluster, inOneZone),
                        cluster.rings(ring -> inOneZone.test(ring.replicas())));
        return manual(
                Finding.Kind.ONE_ZONE,
                "All copies of " + Words.keyspaces(keyspaces) + " are in one zone.",
                "The failure of that zone stops them, and its loss loses them.",
                List.of(),
                keyspaces,
                "Have members in other zones. Placed groups then move by themselves,"
                        + " and quorum keyspaces with 'kvctl keyspace rebalance --apply'.");
    }

    private static Optional<Finding> history(ClusterView cluster) {
        List<Node> keeping =
                cluster.where(node -> node.isUp() && node.facts().getKeepsAllHistory());
        return manual(
                Finding.Kind.HISTORY_NOT_COMPACTED,
                "--history-keep is not set on " + Node.names(keeping) + ".",
                "Unless a client compacts, old values stay until the disks are full.",
                Node.ids(keeping),
                List.of(),
                "Restart one member after the other with --history-keep 24h.");
    }
}
