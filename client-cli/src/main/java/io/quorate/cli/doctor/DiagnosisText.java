package io.quorate.cli.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the doctor's diagnosis as human-readable text. */
final class DiagnosisText {

    private static final int COLUMNS = 100;

    private final ActionFormatter actions;
    private final List<String> lines = new ArrayList<>();

    private DiagnosisText(ActionFormatter actions) {
        this.actions = actions;
    }

    static List<String> lines(Diagnosis diagnosis, ActionFormatter actions) {
        var text = new DiagnosisText(actions);
        text.addMembers(diagnosis.cluster());
        text.addFindings(
                diagnosis.findings().stream()
                        .filter(finding -> diagnosis.isHealthy() || !finding.canWait())
                        .toList());
        if (diagnosis.isHealthy())
            Restores.describe(diagnosis.cluster())
                    .ifPresent(description -> text.addParagraph("", description));
        if (diagnosis.cluster().facts.backups().isEmpty() && diagnosis.losesData())
            text.lines.add("If you have backups, add --backups DEST first: one may keep more.");
        text.lines.add(
                diagnosis.isHealthy()
                        ? "No fault found."
                        : "Do the first step up to its end, or to a command that fails."
                                + " Then ask again.");
        return text.lines;
    }

    private void addMembers(ClusterView cluster) {
        Map<String, List<Node>> alike = new LinkedHashMap<>();
        for (Node node : cluster.nodes()) {
            String site = cluster.siteOf(node);
            alike.computeIfAbsent(
                            (site.equals(cluster.primarySite()) ? "" : " (site " + site + ")")
                                    + ": "
                                    + Words.state(node),
                            _ -> new ArrayList<>())
                    .add(node);
        }
        alike.forEach((state, nodes) -> wrap("", "  ", Node.names(nodes) + state));
        if (!alike.isEmpty()) lines.add("");
    }

    /**
     * Prints the findings with their remedies ({@code steps}). Findings with identical remedies are
     * printed together, followed by one copy of the remedies.
     */
    private void addFindings(List<Finding> findings) {
        Map<List<Step>, List<Finding>> bySteps = new LinkedHashMap<>();
        findings.forEach(finding ->
                bySteps.computeIfAbsent(finding.steps(), _ -> new ArrayList<>()).add(finding));
        bySteps.forEach((steps, same) -> {
            for (Finding finding : same)
                wrap(
                        finding.isFault() ? "Fault: " : "Warning: ",
                        "  ",
                        finding.cause() + " " + finding.cost());
            for (int i = 0; i < steps.size(); i++)
                addStep(
                        steps.size() == 1 ? "  Next: " : i == 0 ? "  Best: " : "  Or: ",
                        steps.get(i));
            lines.add("");
        });
    }

    private void addStep(String label, Step step) {
        wrap(label, "    ", step.summary());
        String verb =
                step.kind() == Step.Kind.DECLARE_GONE ? "That way would lose " : "This loses ";
        Map<String, List<String>> byExtent = new LinkedHashMap<>();
        step.losses().stream()
                .sorted(Comparator.comparing(Loss::extent).reversed())
                .forEach(loss ->
                        byExtent.computeIfAbsent(extent(step, loss), _ -> new ArrayList<>())
                                .add(loss.keyspace()));
        byExtent.forEach((extent, names) ->
                wrap(
                        "    ",
                        "    ",
                        verb
                                + extent
                                + (names.contains(Loss.EVERY_KEYSPACE)
                                        ? "every keyspace"
                                        : Words.keyspaces(names))
                                + "."));
        if (!step.torn().isEmpty())
            wrap(
                    "    ",
                    "    ",
                    "Of a late transaction across "
                            + Words.keyspaces(step.torn())
                            + ", it may keep the writes in one group, and lose the others.");
        if (step.losses().isEmpty() && step.kind() == Step.Kind.DECLARE_GONE)
            lines.add("    That way would lose no data.");
        for (Action action : step.actions()) {
            if (step.kind() == Step.Kind.WAIT || action instanceof Action.Manual) continue;
            String machine = ActionFormatter.machine(action);
            String where =
                    action instanceof Action.Join
                            ? "on the new machine"
                            : machine.equals("anywhere") ? machine : "on " + machine;
            lines.add("      " + where + ": " + actions.command(action));
        }
    }

    private static String extent(Step step, Loss loss) {
        return switch (loss.extent()) {
            case ALL -> loss.isOfPartitions() ? "ALL KEYS of some partitions of " : "ALL KEYS of ";
            case KNOWN ->
                    (step.kind() == Step.Kind.RESTORE_CLUSTER
                                    ? "the writes since the backup, among them "
                                    : "")
                            + "about "
                            + Words.count(loss.changes(), "change")
                            + " that a member or a backup still has, in ";
            case UNREPLICATED ->
                    switch (step.kind()) {
                        case RESTORE_CLUSTER, RESTORE_KEYSPACE ->
                                "the writes since the backup, in ";
                        case CHOOSE_STATE -> "what only the other states have, in ";
                        default -> "any writes that only the lost replicas had, in ";
                    };
        };
    }

    private void addParagraph(String label, String text) {
        wrap(label, "", text);
        lines.add("");
    }

    private void wrap(String first, String indent, String text) {
        var line = new StringBuilder(first);
        boolean isEmpty = true;
        for (String word : text.split(" ", -1)) {
            if (!isEmpty && line.length() + 1 + word.length() > COLUMNS) {
                lines.add(line.toString());
                line = new StringBuilder(indent);
                isEmpty = true;
            }
            line.append(isEmpty ? "" : " ").append(word);
            isEmpty = false;
        }
        lines.add(line.toString());
    }
}
