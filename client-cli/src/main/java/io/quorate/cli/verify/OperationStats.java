package io.quorate.cli.verify;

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
import java.util.function.Predicate;

/**
 * Counts the outcomes of one kind of operation.
 *
 * @param kind such as {@code put}
 * @param latencies of those that succeeded, in nanoseconds
 */
public record OperationStats(String kind, long ok, long fail, long unknown, Histogram latencies) {

    private static final int DIGITS = 3;

    /** The stats of a history, by kind of operation. Writes that are meant to fail are left out. */
    public static List<OperationStats> of(History history) {
        Map<String, List<Operation>> kinds = new TreeMap<>();
        for (Operation operation : history.operations()) {
            if (FenceOrder.mustFail(operation)) continue;
            kinds.computeIfAbsent(kind(operation.invocation()), _ -> new ArrayList<>())
                    .add(operation);
        }
        List<OperationStats> tallies = new ArrayList<>();
        kinds.forEach((kind, operations) -> tallies.add(of(kind, operations)));
        return tallies;
    }

    private static OperationStats of(String kind, List<Operation> operations) {
        var latencies = new Histogram(DIGITS);
        for (Operation operation : operations) {
            long nanos = operation.endedNanos() - operation.invokedNanos();
            if (operation.isOk()) latencies.recordValue(Math.max(0, nanos));
        }
        return new OperationStats(
                kind,
                count(operations, Operation::isOk),
                count(operations, Operation::isFail),
                count(operations, Operation::isUnknown),
                latencies);
    }

    private static long count(List<Operation> operations, Predicate<Operation> condition) {
        return operations.stream().filter(condition).count();
    }

    /**
     * The latency in milliseconds that this percentage of the successful operations did not exceed.
     */
    public double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    private static String kind(Invocation invocation) {
        return verb(invocation) + invocation.readLevel().map(OperationStats::suffix).orElse("");
    }

    private static String suffix(Level level) {
        return switch (level) {
            case LINEARIZABLE -> "";
            case SESSION -> ", session";
            case EVENTUAL -> ", eventual";
        };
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
