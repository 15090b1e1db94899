package io.quorate.adapter.metrics;

import java.util.function.Supplier;

/** The metrics of transactions across groups. */
final class TxnMetrics {

    private TxnMetrics() {}

    static void bindTo(Meters meters, Supplier<NodeStats> stats) {
        meters.gauge(
                "quorate.transactions.open",
                "Transactions across groups that are not complete",
                () -> stats.get().txns().open().size());
        meters.gauge(
                "quorate.transactions.oldest.seconds",
                "For how long this node has known the oldest of them",
                () -> stats.get().txns().oldestNanos() / 1e9);
        meters.counter(
                "quorate.transactions.committed",
                "Transactions across groups that this node has answered as done",
                meters,
                () -> stats.get().txns().committed());
        meters.counter(
                "quorate.transactions.aborted",
                "Transactions across groups that began, and that this node"
                        + " has answered as not done",
                meters,
                () -> stats.get().txns().aborted());
    }
}
