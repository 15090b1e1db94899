package io.quorate.verify.cycle;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks appends to lists and reads of them, alone or in transactions, for strict serializability.
 * Anomalies are named as in Adya's thesis where possible. Elements are unique within a list.
 *
 * <p>Appends that no read shows are ordered only by real time, so the check finds less if the
 * history has few reads. A final read of every list makes the check complete.
 */
public final class ListAppend {

    private ListAppend() {}

    /**
     * Checks the list operations of a history, and ignores the others.
     *
     * @throws IllegalArgumentException if an element was appended to one list twice
     */
    public static Verdict check(History history) {
        List<Transaction> transactions = new ArrayList<>();
        for (Operation operation : history.operations()) {
            Level level = operation.invocation().readLevel().orElse(Level.LINEARIZABLE);
            if (level != Level.LINEARIZABLE) continue;
            Transaction.of(operation).ifPresent(transactions::add);
        }
        Versions versions = new Versions(transactions);
        List<Anomaly> anomalies = new ArrayList<>(versions.anomalies());
        anomalies.addAll(Cycles.of(new Graph(transactions, versions)));
        return Verdict.of(transactions.size(), anomalies);
    }
}
