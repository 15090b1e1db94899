package io.quorate.cli.doctor;

import io.quorate.v1.DirectoryContent;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.Liveness;
import io.quorate.v1.Member;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.Role;
import io.quorate.v1.StartObstacleKind;
import io.quorate.wire.Address;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Takes stock of the nodes for {@code kvctl doctor}. Picks the node that has the most up-to-date
 * member list, and classifies each node as up, silent (not answering), wiped (its data is lost) and
 * so on.
 */
final class Census {

    /** Orders the replicas of a group by how up to date their logs are, most up to date last. */
    static final Comparator<GroupReplicaFacts> BY_LOG =
            Comparator.comparingLong(GroupReplicaFacts::getEpoch)
                    .thenComparingLong(GroupReplicaFacts::getLastTerm)
                    .thenComparingLong(GroupReplicaFacts::getLastIndex);

    private static final Comparator<MemberFacts> BY_KNOWLEDGE =
            Comparator.comparing((MemberFacts member) -> !member.getRemoved())
                    .thenComparingLong(Node::epochOf)
                    .thenComparing(member -> member.getGroups(0), BY_LOG)
                    .thenComparing(member -> member.getStatus().getRole() == Role.LEADER);

    private static final Set<StartObstacleKind> DAMAGE =
            EnumSet.of(
                    StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_FILE,
                    StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_JOURNAL,
                    StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_STORE);

    private final Facts facts;
    private final SortedMap<String, Facts.Answer> answers = new TreeMap<>();
    private final SortedMap<String, DirectoryReport> inspected = new TreeMap<>();
    private final MemberFacts reference;

    Census(Facts facts) {
        this.facts = facts;
        Optional<Long> cluster =
                facts.answers().stream()
                        .filter(facts::isFromEndpoint)
                        .map(Facts.Answer::clusterId)
                        .findFirst();
        for (Facts.Answer answer : facts.answers()) {
            if (answer.clusterId() != cluster.orElse(answer.clusterId())) continue;
            MemberFacts member =
                    answer.facts().hasDirectory()
                            ? answer.facts()
                            : PartialFacts.ofStatus(answer.facts().getStatus());
            answers.put(answer.id(), new Facts.Answer(answer.address(), member));
        }
        facts.inspected().forEach(report -> inspected.put(PartialFacts.idOf(report), report));
        reference =
                best(answers.values().stream()
                                .filter(answer -> !isRefused(answer.id()))
                                .map(Facts.Answer::facts))
                        .or(() ->
                                best(
                                        inspected.values().stream()
                                                .filter(report -> !isEmpty(report))
                                                .map(PartialFacts::ofDirectory)))
                        .orElse(MemberFacts.getDefaultInstance());
    }

    private static Optional<MemberFacts> best(Stream<MemberFacts> all) {
        return all.filter(member -> member.getStatus().getMembersCount() > 0).max(BY_KNOWLEDGE);
    }

    /**
     * The state reported by the node that has the most up-to-date member list. If no node has a
     * member list, returns an empty message (protobuf's default instance).
     */
    MemberFacts reference() {
        return reference;
    }

    /** All members, plus the removed members that are still running, keyed by node id. */
    SortedMap<String, Node> nodes() {
        SortedMap<String, Node> nodes = new TreeMap<>();
        for (Member member : reference.getStatus().getMembersList())
            nodes.put(member.getId(), classify(member));
        answers.forEach((id, answer) -> {
            if (nodes.containsKey(id) || !isLeftBehind(answer)) return;
            Member unlisted = Member.newBuilder().setId(id).build();
            nodes.put(
                    id,
                    new Node(
                            unlisted,
                            Node.State.REMOVED,
                            answer.address().orElse(""),
                            answer.facts(),
                            ""));
        });
        return nodes;
    }

    private boolean isLeftBehind(Facts.Answer answer) {
        return answer.facts().getRemoved()
                || reference.getStatus().getRemovedIdsList().contains(answer.id())
                || (answer.facts().getStatus().getMembersCount() > 0
                        && Node.epochOf(answer.facts()) < Node.epochOf(reference));
    }

    private Node classify(Member member) {
        String id = member.getId();
        Facts.Answer answer = answers.get(id);
        String address =
                Optional.ofNullable(answer)
                        .flatMap(Facts.Answer::address)
                        .or(() ->
                                views(id)
                                        .map(Member::getClientAddress)
                                        .filter(Address::isValid)
                                        .findFirst())
                        .orElse("");
        Optional<Facts.Failure> failure =
                facts.failures().stream()
                        .filter(eachFailure -> eachFailure.address().equals(address))
                        .findAny();
        MemberFacts none = MemberFacts.getDefaultInstance();
        if (isRefused(id)
                || (answer == null && facts.wiped().contains(id))
                || (answer == null
                        ? is(failure, Facts.Failure.Kind.WIPED)
                        : hasOtherDisk(member, answer)))
            return new Node(member, Node.State.WIPED, address, none, "");
        if (answer != null)
            return new Node(member, stateOf(answer.facts()), address, answer.facts(), "");
        String why = failure.map(Facts.Failure::why).or(() -> otherNodeAt(address)).orElse("");
        if (isConnected(id) || is(failure, Facts.Failure.Kind.DENIED))
            return new Node(member, Node.State.UNREACHABLE, address, none, why);
        if (facts.gone().contains(id)) return new Node(member, Node.State.GONE, address, none, "");
        DirectoryReport report = inspected.get(id);
        if (report != null && isEmpty(report))
            return new Node(member, Node.State.WIPED, address, none, "");
        return report != null && isDamaged(report)
                ? new Node(
                        member,
                        Node.State.DAMAGED,
                        address,
                        PartialFacts.ofDirectory(report),
                        whyNoStart(report))
                : new Node(member, Node.State.SILENT, address, none, why);
    }

    private static Node.State stateOf(MemberFacts own) {
        if (own.getRemoved()) return Node.State.REMOVED;
        return own.hasDirectory() ? Node.State.UP : Node.State.OLDER_RELEASE;
    }

    private static boolean is(Optional<Facts.Failure> failure, Facts.Failure.Kind kind) {
        return failure.filter(eachFailure -> eachFailure.kind() == kind).isPresent();
    }

    private Optional<String> otherNodeAt(String address) {
        return facts.answers().stream()
                .filter(answer -> answer.address().equals(Optional.of(address)))
                .map(answer ->
                        "%s of cluster %016x answers at its address"
                                .formatted(answer.id(), answer.clusterId()))
                .findAny();
    }

    /** The entries for member {@code id} in the membership lists of all nodes that answered. */
    private Stream<Member> views(String id) {
        return answers.values().stream()
                .flatMap(answer -> answer.facts().getStatus().getMembersList().stream())
                .filter(member -> member.getId().equals(id));
    }

    private boolean isConnected(String id) {
        return views(id)
                .anyMatch(member ->
                        member.getConnected() && member.getLiveness() == Liveness.LIVENESS_ALIVE);
    }

    /**
     * Whether the cluster refuses member {@code id} because that member has lost its data. True if
     * any node reports the member as wiped. Such reports are ignored if the member itself says that
     * the cluster has accepted its current data directory.
     */
    private boolean isRefused(String id) {
        boolean isEstablished =
                answers.containsKey(id) && !answers.get(id).facts().getUnconfirmed();
        return !isEstablished
                && answers.values().stream()
                        .anyMatch(answer -> answer.facts().getWipedMembersList().contains(id));
    }

    private static boolean hasOtherDisk(Member member, Facts.Answer answer) {
        return member.getIncarnation() != 0
                && answer.facts().getUnconfirmed()
                && answer.facts().getStatus().getMembersList().stream()
                        .anyMatch(eachMember ->
                                eachMember.getId().equals(member.getId())
                                        && eachMember.getIncarnation() != member.getIncarnation());
    }

    /**
     * Whether a {@code kvd --inspect} report shows that a member has lost all its data. That is so
     * if the data directory is empty or missing, or if a peer has detected that the member's
     * original directory was replaced.
     */
    static boolean isEmpty(DirectoryReport report) {
        return report.getContent() == DirectoryContent.DIRECTORY_CONTENT_EMPTY
                || report.getContent() == DirectoryContent.DIRECTORY_CONTENT_MISSING
                || !report.getRefusedBy().isEmpty();
    }

    /**
     * Whether a {@code kvd --inspect} report shows damage so severe that the node can never serve
     * again.
     *
     * <p>A damaged store of the metadata group (group 1) can be repaired by another running member.
     * So a damaged store counts only if {@code kvctl doctor} has found no running node.
     */
    boolean isDamaged(DirectoryReport report) {
        if (report.getObstaclesCount() > 0)
            return report.getObstaclesList().stream()
                    .allMatch(obstacle -> DAMAGE.contains(obstacle.getKind()));
        return answers.isEmpty() && hasDamagedFirstStore(report);
    }

    static boolean hasDamagedFirstStore(DirectoryReport report) {
        return report.getGroupsCount() > 0 && !report.getGroups(0).getStoreDamage().isEmpty();
    }

    static String whyNoStart(DirectoryReport report) {
        return report.getObstaclesCount() > 0
                // Keep only the first sentence of kvd's message. The rest is advice that is right
                // only if all other members are healthy.
                ? report.getObstacles(0).getMessage().split("\\. ", 2)[0]
                : report.getGroups(0).getStoreDamage();
    }
}
