package io.quorate.cli.verify;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Verdict;
import io.quorate.verify.cycle.ListAppend;
import io.quorate.verify.linearizability.Linearizability;
import io.quorate.verify.order.FenceOrder;
import io.quorate.verify.order.PipelineOrder;
import io.quorate.verify.revision.RevisionOrder;
import io.quorate.verify.session.Promises;
import io.quorate.verify.session.SessionGuarantees;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One checker's verdict on a recorded history of operations. {@code checker} is the checker's name
 * in the report.
 */
public record Finding(String checker, Verdict verdict) {

    /**
     * Tells the checker which session guarantees to verify. An operation in a session must meet all
     * four: read-your-writes, monotonic reads, monotonic writes and writes-follow-reads. An
     * operation outside a session need not meet any.
     */
    private static final Promises IN_SESSIONS = (operation, _) -> operation.session() != 0;

    /**
     * Runs all checkers of a consistency model, and returns their findings. Throws {@code
     * IllegalArgumentException} if a checker cannot check the history.
     */
    public static List<Finding> of(History history, Model model) {
        return of(history, model, Linearizability.STEPS_MAX_DEFAULT);
    }

    /**
     * Runs the checkers of a consistency model on a history. {@code stepsMax} limits the steps of
     * each key's linearizability search.
     */
    static List<Finding> of(History history, Model model, long stepsMax) {
        List<Finding> findings = new ArrayList<>();
        Verdict byRevisions = RevisionOrder.check(history);
        if (model.includesLinearizability()) {
            // The revisions in the responses suggest an order of the operations, which speeds up
            // the linearizability search. Use that hint only if RevisionOrder found the revisions
            // consistent.
            Verdict verdict =
                    byRevisions.holds()
                            ? Linearizability.check(history, stepsMax, RevisionOrder::places)
                            : Linearizability.check(history, stepsMax);
            findings.add(new Finding("linearizability", verdict));
        }
        findings.add(new Finding("order of revisions", byRevisions));
        if (model.includesLinearizability()) {
            findings.add(new Finding("list-append cycles", ListAppend.check(history)));
        }
        if (model.includesSessions()) {
            Verdict verdict = SessionGuarantees.check(history, List.of(), IN_SESSIONS);
            findings.add(new Finding("session guarantees", verdict));
        }
        History pipelined = below(BurstClient.PIPELINED, history);
        if (pipelined.size() > 0) {
            findings.add(new Finding("order of pipelines", PipelineOrder.check(pipelined)));
        }
        History fenced = below(LockClient.FENCED, history);
        if (fenced.size() > 0)
            findings.add(new Finding("fences of locks", FenceOrder.check(fenced)));
        return findings;
    }

    private static History below(String folder, History history) {
        return history.only(each -> each.invocation().onlyKey().orElse("").startsWith(folder));
    }

    /** If the run was inconclusive, downgrades each passing verdict to "undecided". */
    static List<Finding> weakened(List<Finding> findings, Optional<String> whyInconclusive) {
        if (whyInconclusive.isEmpty()) return findings;
        var undecided = new Verdict.Undecided(whyInconclusive.get());
        return findings.stream()
                .map(finding -> new Finding(finding.checker, finding.verdict.and(undecided)))
                .toList();
    }

    /** The anomalies, those with the fewest operations first. */
    public List<Anomaly> anomalies() {
        if (!(verdict instanceof Verdict.Violated(List<Anomaly> anomalies))) return List.of();
        return anomalies.stream()
                .sorted(Comparator.comparingInt(anomaly -> anomaly.operations().size()))
                .toList();
    }

    public static Verdict worst(List<Finding> findings) {
        return findings.stream().map(Finding::verdict).reduce(Verdict::and).orElseThrow();
    }
}
