package io.quorate.core.state;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs a transaction without writes on a view of the state, and so without the log. It has the
 * result and the limits that it would have as the next log entry.
 */
public final class ReadOnlyTxn {

    private final KeyValueView view;
    private final EntryBudget budget = new EntryBudget();

    private ReadOnlyTxn(KeyValueView view) {
        this.view = view;
        budget.begin(ApplyRules.OF_VERSION_10);
    }

    /** The outcome of a transaction that has only compares, reads and such transactions. */
    public static Outcome run(Command.Txn txn, KeyValueView view) {
        var run = new ReadOnlyTxn(view);
        Outcome outcome = run.execute(txn);
        return run.budget.rejection().<Outcome>map(Outcome.Refused::new).orElse(outcome);
    }

    private Outcome execute(Operation operation) {
        return switch (operation) {
            case Command.Txn txn -> txn(txn);
            case Query query -> read(query);
            case Command.Put _, Command.Delete _ ->
                    throw new InvariantViolation("a read-only transaction has a write");
        };
    }

    private Outcome txn(Command.Txn txn) {
        boolean holds = txn.compares().stream().allMatch(this::holds);
        List<Outcome> results = new ArrayList<>();
        for (Operation operation : holds ? txn.success() : txn.failure())
            results.add(execute(operation));
        var branch = holds ? Outcome.Branch.SUCCESS : Outcome.Branch.FAILURE;
        return new Outcome.Txn(view.revision(), branch, results);
    }

    private Outcome read(Query query) {
        var collector =
                new QueryCollector(query, budget, row -> row.version(view.store()).copied());
        visit(query.keys(), collector);
        return collector.outcome(view.revision());
    }

    private boolean holds(Compare compare) {
        boolean[] holds = {compare.holds(Optional.empty())};
        boolean isOfValue = compare.test() instanceof Compare.Test.Value;
        visit(
                compare.keys(),
                (_, live) -> {
                    var version = isOfValue ? live.version(view.store()) : live.versionInMemory();
                    holds[0] = compare.holds(Optional.of(version));
                    return holds[0];
                });
        return holds[0];
    }

    private void visit(Keys keys, EntryChanges.Visitor visitor) {
        KeySpan span = KeySpan.of(keys);
        if (budget.rejection().isPresent() || span.isEmpty()) return;
        try (StoreCursor rows = view.store().cursor(ColumnFamily.LATEST, span.from(), span.to())) {
            for (; rows.isValid(); rows.next()) {
                VersionRow live = VersionRow.whole(rows.value());
                boolean goesOn =
                        (keys instanceof Keys.One || budget.countKey())
                                && budget.countRead(live.size())
                                && visitor.visit(rows.key(), live);
                if (!goesOn) return;
            }
        }
    }
}
