package io.quorate.cli.doctor;

import io.quorate.cli.Kvctl;
import io.quorate.cli.KvctlRun;
import io.quorate.cli.backup.StoredBackups;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.Text;
import io.quorate.client.Groups;
import io.quorate.client.Lineage;
import io.quorate.v1.DirectoryContent;
import io.quorate.v1.DirectoryFacts;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.Group;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.InspectedMembers;
import io.quorate.v1.Liveness;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.Member;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.Role;
import io.quorate.v1.Standing;
import io.quorate.v1.StatusResponse;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Builds the facts of a healthy cluster, and lets a test change them. n1 leads every group. */
final class ClusterFacts {

    static final long CLUSTER = 7;
    static final long HISTORY = 77;

    private final Map<String, MemberFacts.Builder> running = new TreeMap<>();
    private final List<String> ids = new ArrayList<>();
    private final List<String> voters = new ArrayList<>();
    private final DirectoryFacts.Builder directory =
            DirectoryFacts.newBuilder().addFirstKeyspaces("default").addFirstKeyspaces("config");
    private final List<DirectoryReport> inspected = new ArrayList<>();
    private final Set<String> older = new TreeSet<>();
    private Optional<Facts.Backups> backups = Optional.empty();

    /** Members whose names begin with w are learners in the site west. */
    ClusterFacts(String members) {
        Collections.addAll(ids, members.split(" "));
        ids.stream().filter(id -> !id.startsWith("w")).forEach(voters::add);
        for (String id : ids) {
            var facts =
                    MemberFacts.newBuilder()
                            .setSite(voters.contains(id) ? "default" : "west")
                            .addHistories(HISTORY);
            if (ids.size() > voters.size()) directory.putSites(id, facts.getSite());
            StatusResponse.Builder status =
                    facts.getStatusBuilder().setVersion("0.5.0").setClusterVersion(10);
            status.getHeaderBuilder().setNode(id).setClusterId(CLUSTER);
            for (String other : ids) {
                Standing standing =
                        voters.contains(other)
                                ? Standing.STANDING_VOTER
                                : Standing.STANDING_LEARNER;
                status.addMembersBuilder()
                        .setId(other)
                        .setPeerAddress(other + ":7201")
                        .setClientAddress(other + ":7101")
                        .setIncarnation(1)
                        .setStanding(standing)
                        .setNext(standing)
                        .setConnected(true)
                        .setLiveness(Liveness.LIVENESS_ALIVE);
            }
            running.put(id, facts);
        }
        addReplicas(Groups.FIRST, ids);
    }

    private void addReplicas(int group, List<String> holders) {
        for (String id : holders) {
            of(id).addGroupsBuilder()
                    .setLastTerm(2)
                    .setLastIndex(100)
                    .getGroupBuilder()
                    .setNumber(group)
                    .setTerm(2)
                    .setAppliedIndex(100)
                    .setRevision(50)
                    .setLeader(holders.getFirst())
                    .setRole(id.equals(holders.getFirst()) ? Role.LEADER : Role.FOLLOWER)
                    .addAllVoters(holders.stream().filter(voters::contains).toList());
        }
    }

    private LocationFacts.Builder location(String keyspace) {
        int number = directory.getLocationsCount() + 2;
        return directory.addLocationsBuilder().setGroup(number).setKeyspace(keyspace);
    }

    /** Adds a group on all members. Groups and rings get the numbers from 2 on. */
    ClusterFacts group(String keyspace) {
        addReplicas(location(keyspace).getGroup(), ids);
        return this;
    }

    ClusterFacts placed(String keyspace, String... holders) {
        List<String> all = List.of(holders);
        List<String> learners = all.stream().filter(id -> !voters.contains(id)).toList();
        directory.setUsesPlacement(true);
        addReplicas(
                location(keyspace)
                        .setCopies(all.size() - learners.size())
                        .addAllReplicas(all)
                        .addAllLearners(learners)
                        .getGroup(),
                all);
        return this;
    }

    /** Adds a ring whose R and W are majorities. */
    ClusterFacts ring(String keyspace, String... holders) {
        LocationFacts.Builder ring =
                location(keyspace).setCopies(holders.length).addAllReplicas(List.of(holders));
        ring.getRingBuilder().setR(holders.length / 2 + 1).setW(holders.length / 2 + 1);
        for (String id : holders)
            of(id).addRingsBuilder().setGroup(ring.getGroup()).setServing(true).setKeys(9);
        return this;
    }

    /** Adds the endpoint of a node that does not run, and that no member lists. */
    ClusterFacts unknownNode(String id) {
        ids.add(id);
        return this;
    }

    /** Leaves the address of a node that does not run out of {@code --endpoints}. */
    ClusterFacts withoutEndpoint(String id) {
        ids.remove(id);
        return this;
    }

    MemberFacts.Builder of(String id) {
        return running.get(id);
    }

    LocationFacts.Builder location(int group) {
        return directory.getLocationsBuilder(group - 2);
    }

    GroupReplicaFacts.Builder replica(String id, int group) {
        return of(id).getGroupsBuilderList().stream()
                .filter(its -> its.getGroup().getNumber() == group)
                .findAny()
                .orElseThrow();
    }

    /** Gives a replica some more applied changes than the others have. */
    ClusterFacts ahead(String id, int group, int changes) {
        replica(id, group)
                .setLastIndex(100 + changes)
                .getGroupBuilder()
                .setAppliedIndex(100 + changes)
                .setRevision(50 + changes);
        return this;
    }

    ClusterFacts damage(String id, int group) {
        replica(id, group).setCorrupt(true).getGroupBuilder().setDamaged(true);
        return this;
    }

    /** Changes a member's entry in the membership, as all see it. */
    ClusterFacts listing(String id, Consumer<Member.Builder> change) {
        for (MemberFacts.Builder facts : running.values())
            facts.getStatusBuilder().getMembersBuilderList().stream()
                    .filter(its -> its.getId().equals(id))
                    .forEach(change);
        return this;
    }

    /** Stops members. Each group elects its first running voter, if most of its voters run. */
    ClusterFacts stop(String... stopped) {
        for (String id : stopped) {
            running.remove(id);
            listing(id, its -> its.setConnected(false).setLiveness(Liveness.LIVENESS_DEAD));
        }
        running.forEach((id, facts) ->
                facts.getGroupsBuilderList()
                        .forEach(replica -> {
                            Group.Builder group = replica.getGroupBuilder();
                            List<String> left =
                                    group.getVotersList().stream()
                                            .filter(running::containsKey)
                                            .toList();
                            group.setLeader(
                                    2 * left.size() > group.getVotersCount()
                                            ? left.getFirst()
                                            : "");
                            group.setRole(
                                    group.getLeader().equals(id) ? Role.LEADER : Role.FOLLOWER);
                        }));
        return this;
    }

    /** Takes a member out of group 1. Other groups and rings still name it. */
    ClusterFacts remove(String id) {
        voters.remove(id);
        running.forEach((other, facts) -> {
            if (other.equals(id)) return;
            List<Member> left =
                    facts.getStatus().getMembersList().stream()
                            .filter(its -> !its.getId().equals(id))
                            .toList();
            facts.getStatusBuilder().clearMembers().addAllMembers(left).addRemovedIds(id);
            replica(other, Groups.FIRST)
                    .setLastTerm(3)
                    .getGroupBuilder()
                    .clearVoters()
                    .addAllVoters(voters);
        });
        return this;
    }

    ClusterFacts older(String id) {
        older.add(id);
        of(id).getStatusBuilder().setVersion("0.4.0").setRole(Role.FOLLOWER);
        return this;
    }

    /** The report on an intact directory of a member that has only group 1. */
    DirectoryReport.Builder report(String id) {
        var report =
                DirectoryReport.newBuilder()
                        .setPath("/data")
                        .setNodeId(id)
                        .setClusterId(CLUSTER)
                        .setWouldStart(true)
                        .setContent(DirectoryContent.DIRECTORY_CONTENT_NODE);
        InspectedMembers.Builder members =
                report.addGroupsBuilder()
                        .setGroup(Groups.FIRST)
                        .addKeyspaces("default")
                        .setLastTerm(2)
                        .setLastIndex(100)
                        .getMembersBuilder();
        ids.forEach(member ->
                members.addMembersBuilder().setId(member).setPeerAddress(member + ":7201"));
        return report;
    }

    ClusterFacts inspected(DirectoryReport.Builder report) {
        inspected.add(report.build());
        return this;
    }

    /** Adds a backup of a history, in which groups 1 and 2 have revision 40. */
    ClusterFacts backup(String name, long history) {
        var source =
                new StoredBackups.Source(
                        CLUSTER,
                        List.of(new Lineage.History(history, Lineage.Origin.NEW_CLUSTER, 0)),
                        new TreeMap<>(Map.of(1, 40L, 2, 40L)));
        List<StoredBackups.Summary> all =
                new ArrayList<>(backups.map(its -> its.stored().all()).orElse(List.of()));
        all.add(new StoredBackups.Summary(name, Instant.EPOCH, false, Optional.of(source)));
        backups =
                Optional.of(
                        new Facts.Backups(
                                "/backups", new StoredBackups(all, Optional.of(all.getLast()))));
        return this;
    }

    Facts facts(String... gone) {
        List<Facts.Answer> answers = new ArrayList<>();
        running.forEach((id, facts) ->
                answers.add(
                        new Facts.Answer(
                                Optional.of(id + ":7101"),
                                older.contains(id)
                                        ? MemberFacts.newBuilder()
                                                .setStatus(facts.getStatus())
                                                .build()
                                        : facts.setDirectory(directory).build())));
        List<Facts.Failure> failures =
                ids.stream()
                        .filter(id -> !running.containsKey(id))
                        .map(id ->
                                new Facts.Failure(
                                        id + ":7101",
                                        Facts.Failure.Kind.SILENT,
                                        "connection refused"))
                        .toList();
        return new Facts(
                Instant.EPOCH,
                ids.stream().map(id -> id + ":7101").toList(),
                answers,
                failures,
                new TreeSet<>(List.of(gone)),
                inspected,
                inspected.stream().map(its -> Path.of(PartialFacts.idOf(its) + ".report")).toList(),
                backups);
    }

    List<Finding.Kind> kinds(String... gone) {
        return Diagnosis.of(facts(gone)).findings().stream().map(Finding::kind).toList();
    }

    /** The steps of the worst finding, each as its actions and what it gives up. */
    List<String> steps(String... gone) {
        return Diagnosis.of(facts(gone)).findings().getFirst().steps().stream()
                .map(ClusterFacts::describe)
                .toList();
    }

    String firstStep(String... gone) {
        return steps(gone).getFirst();
    }

    private static String describe(Step step) {
        String losses =
                step.losses().stream()
                        .map(its ->
                                its.keyspace()
                                        + "="
                                        + (its.extent() == Loss.Extent.KNOWN
                                                ? its.changes()
                                                : Text.lowerCase(its.extent())))
                        .collect(Collectors.joining(" "));
        return step.actions().stream().map(ClusterFacts::describe).collect(Collectors.joining("; "))
                + (losses.isEmpty() ? "" : " | " + losses)
                + (step.torn().isEmpty() ? "" : " | torn " + step.torn());
    }

    /** Fails unless kvctl takes each option of an advised command. */
    private static String accepted(List<String> argv) {
        SharedOption.check(Kvctl.whole(KvctlRun.streams()).parseArgs(argv.toArray(String[]::new)));
        return String.join(" ", argv);
    }

    private static String describe(Action action) {
        return switch (action) {
            case Action.Kvctl(var argv) -> accepted(argv).replaceFirst(" --endpoints .*", "");
            case Action.Restore(var argv) -> accepted(argv);
            case Action.Start(String member, var argv) ->
                    ("start " + member + " " + String.join(" ", argv)).strip();
            case Action.Stop(String member) -> "stop " + member;
            case Action.Kvd(String member, var argv) -> member + " " + String.join(" ", argv);
            case Action.Join(String id, _, var argv) ->
                    ("join " + id + " " + String.join(" ", argv.subList(2, argv.size()))).strip();
            case Action.FreeSpace(String member, _) -> "free " + member;
            case Action.Manual(var members) -> "manual " + members;
            case Action.StopClients(var keyspaces) -> "stop clients " + keyspaces;
            case Action.MustFinish _ -> "must finish";
            case Action.Wait _ -> "wait";
        };
    }
}
