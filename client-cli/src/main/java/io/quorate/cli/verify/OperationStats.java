package io.quorate.cli.verify;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.order.FenceOrder;

import org.HdrHistogram.Histogram;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the outcomes of one kind of operation, such as {@code put}. The latencies are those of the
 * successful ones, in nanoseconds.
 */
record OperationStats(String kind, long ok, long fail, long unknown, Histogram latencies) {

    /** The significant digits of a latency in the histogram. */
    private static final int DIGITS = 3;

    /**
     * The statistics of a test's recorded operations, by kind of operation. Leaves out the writes
     * that deliberately use a stale fencing token, since they are meant to fail.
     */
    static List<OperationStats> of(History history) {
        Map<String, List<Operation>> kinds = new TreeMap<>();
        for (Operation operation : history.operations()) {
            if (FenceOrder.mustFail(operation)) continue;
            Invocation invocation = operation.invocation();
            String kind =
                    verb(invocation) + suffix(invocation.readLevel().orElse(Level.LINEARIZABLE));
            kinds.computeIfAbsent(kind, _ -> new ArrayList<>()).add(operation);
        }
        return kinds.entrySet().stream().map(kind -> of(kind.getKey(), kind.getValue())).toList();
    }

    private static OperationStats of(String kind, List<Operation> operations) {
        var latencies = new Histogram(DIGITS);
        for (Operation operation : operations) {
            long nanos = operation.endedNanos() - operation.invokedNanos();
            if (operation.isOk()) latencies.recordValue(Math.max(0, nanos));
        }
        long ok = operations.stream().filter(Operation::isOk).count();
        long fail = operations.stream().filter(Operation::isFail).count();
        return new OperationStats(kind, ok, fail, operations.size() - ok - fail, latencies);
    }

    /** The latency of the successful operations at this percentile, in milliseconds. */
    double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    void fields(Json json) {
        json.field("kind", kind).field("ok", ok).field("failed", fail).field("unknown", unknown);
        json.object("milliseconds")
                .field("p50", millisAt(50), 3)
                .field("p99", millisAt(99), 3)
                .field("max", millisAt(100), 3)
                .end();
    }

    private static String suffix(Level level) {
        return level == Level.LINEARIZABLE ? "" : ", " + Text.lowerCase(level);
    }

    private static String verb(Invocation invocation) {
        return switch (invocation) {
            case Invocation.Get _ -> "get";
            case Invocation.Put _ -> "put";
            case Invocation.Delete _ -> "delete";
            case Invocation.PutIf _ -> "conditional put";
            case Invocation.Append _ -> "append";
            case Invocation.ReadList _ -> "read list";
            case Invocation.Add _ -> "add";
            case Invocation.ReadCounter _ -> "read counter";
            case Invocation.Range _ -> "range";
            case Invocation.Transaction _ -> "transaction";
        };
    }
}
