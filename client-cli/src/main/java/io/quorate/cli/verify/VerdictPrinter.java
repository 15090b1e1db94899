package io.quorate.cli.verify;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.verify.Anomaly;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;

import java.util.List;
import java.util.function.Function;

/**
 * Prints what the checkers of {@code kvctl verify} have found. {@code excerpt} gives the operations
 * to show with an anomaly.
 */
record VerdictPrinter(List<Finding> findings, Function<Anomaly, List<Operation>> excerpt) {

    /** How many anomalies of each checker to show, those with the fewest operations first. */
    private static final int ANOMALIES_MAX = 3;

    /** The most characters to print in one line of an anomaly; the rest is cut off. */
    private static final int LINE_MAX = 240;

    int exitCode() {
        return switch (Finding.worst(findings)) {
            case Verdict.Holds _ -> ExitCode.DONE;
            case Verdict.Violated _ -> ExitCode.VIOLATED;
            case Verdict.Undecided _ -> ExitCode.UNDECIDED;
        };
    }

    void print(Streams streams) throws Streams.BrokenStream {
        var verdicts = new Table("CHECKED", "VERDICT");
        for (Finding finding : findings) {
            var tone = finding.verdict().holds() ? Table.Tone.GOOD : Table.Tone.BAD;
            verdicts.row(tone, finding.checker(), words(finding.verdict()));
        }
        verdicts.print(streams);
        for (Finding finding : findings) excerpts(finding, streams);
    }

    private static String words(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Holds(long checked) -> "holds, of " + checked;
            case Verdict.Violated(List<Anomaly> anomalies) ->
                    "VIOLATED, " + anomalies.size() + " times";
            case Verdict.Undecided(String why) -> "NOT DECIDED: " + why;
        };
    }

    private void excerpts(Finding finding, Streams streams) throws Streams.BrokenStream {
        List<Anomaly> anomalies = finding.anomalies();
        for (Anomaly anomaly : anomalies.subList(0, Math.min(ANOMALIES_MAX, anomalies.size()))) {
            streams.line("");
            streams.line(finding.checker() + ": " + anomaly.name());
            for (String line : anomaly.explanation().lines().toList())
                streams.line("  " + cut(line));
            for (Operation operation : excerpt.apply(anomaly)) {
                streams.line("    " + cut(operation.toString()));
            }
        }
    }

    private static String cut(String line) {
        return line.length() <= LINE_MAX ? line : line.substring(0, LINE_MAX) + " ...";
    }

    Json beginJson(Model model) {
        var json = new Json().object().field("holds", Finding.worst(findings).holds());
        return json.field("model", model.toString());
    }

    void checks(Json json) {
        json.objects("checks", findings, finding -> check(json, finding));
    }

    private void check(Json json, Finding finding) {
        json.field("checker", finding.checker());
        switch (finding.verdict()) {
            case Verdict.Holds(long checked) ->
                    json.field("verdict", "holds").field("checked", checked);
            case Verdict.Undecided(String why) ->
                    json.field("verdict", "undecided").field("why", why);
            case Verdict.Violated _ -> {
                json.field("verdict", "violated");
                json.objects("anomalies", finding.anomalies(), anomaly -> fields(json, anomaly));
            }
        }
    }

    private void fields(Json json, Anomaly anomaly) {
        json.field("name", anomaly.name()).field("explanation", anomaly.explanation());
        json.field("operations", excerpt.apply(anomaly).stream().map(Operation::toString).toList());
    }
}
