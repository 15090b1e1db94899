package io.quorate.cli.verify;

import static java.util.Comparator.comparingLong;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * What {@code kvctl verify} prints about one history (the recorded operations and their outcomes).
 *
 * @param keyspace the keyspace's name, if the command tests several keyspaces
 * @param round the round of the workload that recorded the history; empty if the history was loaded
 *     from a file
 */
record VerifyReport(
        String heading,
        Optional<String> keyspace,
        Optional<WorkloadRounds.Last> round,
        History history,
        Model model,
        List<Finding> findings) {

    static VerifyReport ofRun(Optional<String> keyspace, WorkloadRounds.Last round) {
        WorkloadRun.Settings settings = round.run().settings;
        History seen = round.seen();
        String load = " by " + settings.clients() + " clients on " + settings.keys() + " keys";
        String members = " at " + settings.addresses().size() + " members";
        String test = ", held to " + settings.model() + "; seed " + settings.seed();
        String heading = seen.size() + " operations" + load + members + test;
        var findings = Finding.weakened(round.findings(), round.run().whyInconclusive(seen));
        return new VerifyReport(
                heading, keyspace, Optional.of(round), seen, settings.model(), findings);
    }

    /**
     * Checks whether a history of operations satisfies a consistency model.
     *
     * @param file the file that the history was loaded from
     * @throws IllegalArgumentException if the history cannot be checked
     */
    static VerifyReport ofFile(Path file, History seen, Model model) {
        String heading = file + ": " + seen.size() + " operations, held to " + model;
        var findings =
                Finding.weakened(Finding.of(seen, model), WorkloadRun.whyInconclusiveOf(seen));
        return new VerifyReport(heading, Optional.empty(), Optional.empty(), seen, model, findings);
    }

    void print(Streams streams) throws Streams.BrokenStream {
        streams.line(keyspace.map(name -> "keyspace " + name + ": ").orElse("") + heading);
        var table = new Table("OPERATION", "OK", "FAILED", "UNKNOWN", "P50 MS", "P99 MS", "MAX MS");
        for (OperationStats stats : OperationStats.of(history)) {
            table.row(
                    stats.kind(),
                    Long.toString(stats.ok()),
                    Long.toString(stats.fail()),
                    Long.toString(stats.unknown()),
                    millis(stats.millisAt(50)),
                    millis(stats.millisAt(99)),
                    millis(stats.millisAt(100)));
        }
        table.print(streams);
        if (round.isPresent()) print(round.get(), streams);
        streams.line("");
        verdicts().print(streams);
    }

    private static void print(WorkloadRounds.Last last, Streams streams)
            throws Streams.BrokenStream {
        var reads = new StringJoiner(", ", "reads answered by ", "");
        last.run().readsByNode().forEach((node, count) -> reads.add(node + ": " + count));
        streams.line(reads.toString());
        if (last.number() == 1) return;
        String held = "all guarantees held in the " + last.earlierOperations() + " operations";
        streams.line("this was round " + last.number() + "; " + held + " before it");
    }

    private static String millis(double millis) {
        return String.format(Locale.ROOT, "%.1f", millis);
    }

    String json() {
        Json json = verdicts().beginJson(model);
        if (round.isPresent()) {
            WorkloadRun run = round.get().run();
            json.field("seed", run.settings.seed()).field("clients", run.settings.clients());
            json.field("keys", run.settings.keys()).object("reads_by_node");
            run.readsByNode().forEach(json::field);
            json.end();
        }
        json.objects("operations", OperationStats.of(history), stats -> stats.fields(json));
        verdicts().checks(json);
        round.ifPresent(last -> json.field("round", last.number()));
        round.ifPresent(last -> json.field("earlier_operations", last.earlierOperations()));
        keyspace.ifPresent(name -> json.field("keyspace", name));
        return json.end().toString();
    }

    VerdictPrinter verdicts() {
        return new VerdictPrinter(findings, this::excerpt);
    }

    /**
     * The operations to show with an anomaly, in the order in which they began. These are the
     * operations that the checker reported, plus two writes for each reported read: the write whose
     * value the read returned, and the last write of that key acknowledged before the read.
     */
    private List<Operation> excerpt(Anomaly anomaly) {
        var shown = new TreeMap<Integer, Operation>();
        for (Operation named : anomaly.operations()) {
            shown.put(named.id(), named);
            if (!(named.outcome() instanceof Outcome.Ok(Response.Found found, _))) continue;
            List<Operation> writes = writesOf(named.invocation().onlyKey().orElse(""));
            Optional<String> value = Optional.of(found.value());
            writes.stream()
                    .filter(write -> write.invocation().writtenValue().equals(value))
                    .findFirst()
                    .ifPresent(write -> shown.put(write.id(), write));
            writes.stream()
                    .filter(write -> write.precedes(named))
                    .max(comparingLong(Operation::revision))
                    .ifPresent(write -> shown.put(write.id(), write));
        }
        return shown.values().stream().sorted(comparingLong(Operation::invoked)).toList();
    }

    private List<Operation> writesOf(String key) {
        return history.operations().stream()
                .filter(Operation::mayHaveWritten)
                .filter(write -> write.invocation().onlyKey().equals(Optional.of(key)))
                .toList();
    }
}
