package io.quorate.api.inspect;

import io.quorate.v1.DirectoryContent;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.InspectedGroup;
import io.quorate.v1.StartObstacle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the human-readable summary of a report: what is wrong, which data is at risk, and which
 * command to run next.
 */
final class InspectionSummary {

    private static final String ASK_DOCTOR =
            "save the standard output of this command, and run 'kvctl doctor --inspected FILE'";

    private static final String NOTHING_YET = "nothing so far, because the data may be intact";

    private record Advice(String cost, String next) {}

    private final DirectoryReport report;
    private final List<String> lines = new ArrayList<>();

    private InspectionSummary(DirectoryReport report) {
        this.report = report;
    }

    static String of(DirectoryReport report) {
        var summary = new InspectionSummary(report);
        summary.write();
        return String.join("\n", summary.lines) + "\n";
    }

    private void write() {
        lines.add(report.getPath() + " " + content() + ".");
        if (!report.getWouldStart()) lines.add("kvd would not start:");
        report.getObstaclesList().forEach(obstacle -> lines.add("  " + obstacle.getMessage()));
        List<String> damage = damage();
        if (report.getWouldStart() && holdsNode())
            lines.add("kvd would start" + (damage.isEmpty() ? ". No damage was found." : "."));
        if (!damage.isEmpty()) lines.add("Damage:");
        damage.forEach(line -> lines.add("  " + line));
        Advice advice = report.getWouldStart() ? adviceToStart() : adviceOnObstacle();
        if (!advice.cost().isEmpty()) lines.add("Cost: " + advice.cost() + ".");
        lines.add("Next: " + advice.next() + ".");
    }

    private boolean holdsNode() {
        return report.getContent() == DirectoryContent.DIRECTORY_CONTENT_NODE;
    }

    private String content() {
        return switch (report.getContent()) {
            case DIRECTORY_CONTENT_MISSING -> "does not exist";
            case DIRECTORY_CONTENT_EMPTY -> "holds no node's data";
            case DIRECTORY_CONTENT_NODE ->
                    report.hasNodeId()
                            ? "belongs to node %s of cluster %016x"
                                    .formatted(report.getNodeId(), report.getClusterId())
                            : "holds a node's data, but kvd cannot tell whose";
            case DIRECTORY_CONTENT_UNKNOWN, DIRECTORY_CONTENT_UNSPECIFIED, UNRECOGNIZED ->
                    "cannot be read as a data directory";
        };
    }

    private List<InspectedGroup> replicas() {
        return Stream.concat(
                        report.getGroupsList().stream(), report.getQuorumKeyspacesList().stream())
                .toList();
    }

    private List<String> damage() {
        List<String> all = new ArrayList<>(report.getJournal().getHolesList());
        report.getJournal()
                .getRepairsList()
                .forEach(repair -> all.add("a start mends this: " + repair));
        for (InspectedGroup replica : replicas()) {
            if (!replica.getStoreDamage().isEmpty())
                all.add(name(replica) + ": " + replica.getStoreDamage());
            if (replica.getHasHole())
                all.add(
                        name(replica)
                                + ": the journal has lost its records"
                                + (replica.hasLastIndex()
                                        ? " after entry " + replica.getLastIndex()
                                        : ""));
        }
        return all;
    }

    private static String name(InspectedGroup replica) {
        return "group %s (%s)"
                .formatted(replica.getGroup(), String.join(", ", replica.getKeyspacesList()));
    }

    private boolean isAlone() {
        if (report.hasHasMetPeers() && !report.getHasMetPeers()) return true;
        return report.getGroupsCount() > 0
                && report.getGroups(0).hasLastIndex()
                && report.getGroups(0).getMembers().getMembersCount() == 1;
    }

    private Optional<String> whyShutOut() {
        if (report.getRemoved()) return Optional.of("it was removed from its cluster");
        if (report.getFenced()) return Optional.of("a promotion or a recovery has left it behind");
        if (report.getRefusedBy().isEmpty()) return Optional.empty();
        return Optional.of(report.getRefusedBy() + " knows it by another data directory");
    }

    private Advice adviceToStart() {
        if (!holdsNode())
            return new Advice(
                    "a start would create a new node here, without any keys",
                    "check --data-dir, and that its disk is mounted. If the data is lost, "
                            + ASK_DOCTOR);
        if (whyShutOut().isPresent())
            return new Advice(
                    "the node would take no part, because " + whyShutOut().get(), ASK_DOCTOR);
        String start = "start kvd with its usual flags, and run 'kvctl doctor'";
        if (replicas().stream()
                .allMatch(group -> group.getStoreDamage().isEmpty() && !group.getHasHole()))
            return new Advice("", start);
        return new Advice(
                isAlone()
                        ? "no other member can repair these replicas, so they may need a backup"
                        : "nothing, if other members have intact copies for a repair",
                start);
    }

    private Advice adviceOnObstacle() {
        StartObstacle first = report.getObstacles(0);
        return switch (first.getKind()) {
            case START_OBSTACLE_KIND_WRONG_FLAGS ->
                    new Advice(
                            NOTHING_YET,
                            "start kvd with this node's own flags and valid certificates,"
                                    + " or correct"
                                    + " --data-dir");
            case START_OBSTACLE_KIND_LATER_FORMAT ->
                    new Advice(NOTHING_YET, "start the kvd that last ran here, or a later one");
            case START_OBSTACLE_KIND_NO_ACCESS ->
                    new Advice(
                            NOTHING_YET,
                            "let the user who runs kvd read and write the directory, check the"
                                    + " disk and how it is mounted, and start kvd");
            case START_OBSTACLE_KIND_FULL_DISK ->
                    new Advice(NOTHING_YET, "free space outside the data directory, and start kvd");
            case START_OBSTACLE_KIND_FOREIGN_FILES ->
                    new Advice("", "correct --data-dir, and run 'kvd --inspect' again");
            case START_OBSTACLE_KIND_DAMAGED_FILE,
                    START_OBSTACLE_KIND_DAMAGED_JOURNAL,
                    START_OBSTACLE_KIND_DAMAGED_STORE,
                    START_OBSTACLE_KIND_UNSPECIFIED,
                    UNRECOGNIZED ->
                    new Advice(costOfDamage(), "keep a copy of the directory. Then " + ASK_DOCTOR);
        };
    }

    private String costOfDamage() {
        if (!isAlone()) return "this node's copies. Nothing is lost that other members have intact";
        return report.getCanBeSoleSurvivor()
                ? "--sole-survivor loses the writes that only the journal had from the damage on"
                : "the writes since the last backup, because there is no other member";
    }
}
