package io.quorate.cli.verify;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.verify.History;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What {@code kvctl verify} prints.
 *
 * @param keyspace its name, if the command tests several
 * @param findings of each checker
 */
record VerifyReport(
        Optional<String> keyspace,
        Source source,
        History history,
        Model model,
        List<Finding> findings) {

    /** The origin of a history. */
    sealed interface Source {

        /** A history that this command has just recorded. */
        record Recorded(WorkloadRun.Settings settings, WorkloadRounds.Last round)
                implements Source {}

        /** A history that was read from a file. */
        record Saved(Path file) implements Source {}
    }

    void print(Streams streams) throws Streams.BrokenStream {
        streams.line(keyspace.map(name -> "keyspace " + name + ": ").orElse("") + heading());
        var table = new Table("OPERATION", "OK", "FAILED", "UNKNOWN", "P50 MS", "P99 MS", "MAX MS");
        for (OperationStats stats : OperationStats.of(history)) {
            table.row(
                    Table.Tone.PLAIN,
                    stats.kind(),
                    Long.toString(stats.ok()),
                    Long.toString(stats.fail()),
                    Long.toString(stats.unknown()),
                    millis(stats.millisAt(50)),
                    millis(stats.millisAt(99)),
                    millis(stats.millisAt(100)));
        }
        table.print(streams);
        if (source instanceof Source.Recorded recorded) {
            streams.line("reads answered by " + readsByNode(recorded.round().run()));
            if (recorded.round().number() > 1) streams.line(earlier(recorded.round()));
        }
        streams.line("");
        verdicts().print(streams);
    }

    private String heading() {
        return switch (source) {
            case Source.Saved(Path file) ->
                    file + ": " + history.size() + " operations, held to " + model;
            case Source.Recorded(WorkloadRun.Settings settings, WorkloadRounds.Last _) ->
                    String.format(
                            Locale.ROOT,
                            "%d operations by %d clients on %d keys at %d members, held to %s; seed"
                                    + " %d",
                            history.size(),
                            settings.clients(),
                            settings.keys(),
                            settings.addresses().size(),
                            model,
                            settings.seed());
        };
    }

    private static String earlier(WorkloadRounds.Last round) {
        return "this was round "
                + round.number()
                + "; all guarantees held in the "
                + round.earlierOperations()
                + " operations before it";
    }

    private static String readsByNode(WorkloadRun run) {
        return run.readsByNode().entrySet().stream()
                .map(node -> node.getKey() + ": " + node.getValue())
                .collect(Collectors.joining(", "));
    }

    private static String millis(double millis) {
        return String.format(Locale.ROOT, "%.1f", millis);
    }

    private boolean holds() {
        return Finding.worst(findings).holds();
    }

    String json() {
        var json = new Json().object().field("holds", holds()).field("model", model.toString());
        if (source
                instanceof
                Source.Recorded(WorkloadRun.Settings settings, WorkloadRounds.Last round)) {
            json.field("seed", settings.seed())
                    .field("clients", settings.clients())
                    .field("keys", settings.keys())
                    .object("reads_by_node");
            round.run().readsByNode().forEach(json::field);
            json.end();
        }
        json.list("operations");
        for (OperationStats stats : OperationStats.of(history)) {
            json.object()
                    .field("kind", stats.kind())
                    .field("ok", stats.ok())
                    .field("failed", stats.fail())
                    .field("unknown", stats.unknown())
                    .object("milliseconds")
                    .field("p50", stats.millisAt(50), 3)
                    .field("p99", stats.millisAt(99), 3)
                    .field("max", stats.millisAt(100), 3)
                    .end()
                    .end();
        }
        verdicts().checks(json.endList());
        if (source instanceof Source.Recorded(WorkloadRun.Settings _, WorkloadRounds.Last round)) {
            json.field("round", round.number())
                    .field("earlier_operations", round.earlierOperations());
        }
        keyspace.ifPresent(name -> json.field("keyspace", name));
        return json.end().toString();
    }

    VerdictPrinter verdicts() {
        return new VerdictPrinter(findings, anomaly -> AnomalyExcerpt.of(anomaly, history));
    }
}
