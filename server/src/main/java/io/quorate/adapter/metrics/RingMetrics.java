package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingStatus.Count;
import io.quorate.core.swim.MemberLiveness;

import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Gauges for each quorum keyspace, and counters for all together. */
final class RingMetrics {

    private static final String PREFIX = "quorate.quorum.";

    private record Holder(RingSample ring, RingStatus.Peer peer) {}

    private RingMetrics() {}

    /** {@code earlierLosses} gives the losses that were found before a restart in this process. */
    static void register(Meters meters, Supplier<NodeStats> stats, LongSupplier earlierLosses) {
        Supplier<List<RingSample>> all = () -> stats.get().rings();
        var rings = meters.table(PREFIX, all::get, RingMetrics::labels);
        rings.flag(
                "serving",
                "1 if this node is a replica that counts toward R and W",
                ring -> ring.status().condition() == ReplicaCondition.SERVING);
        rings.gauge("replicas", "Its replicas", ring -> ring.status().ring().replicas().size());
        rings.gauge(
                "replicas.up",
                "Those that are not dead, and count toward R and W",
                ring -> ring.replicasUp(stats.get().liveness().all(MemberLiveness.DEAD)));
        rings.gauge("replicas.needed", "The larger of R and W", RingSample::replicasNeeded);
        rings.gauge("keys", "Keys on this node", ring -> ring.status().keys());
        rings.gauge(
                "keys.with.siblings",
                "Those with more than one value",
                ring -> ring.status().conflicts());
        rings.gauge(
                "changes.bytes",
                "The list of writes that a replica may lack",
                ring -> ring.status().changesBytes());
        rings.gauge("hints", "Rows kept for silent replicas", ring -> ring.status().hints());
        rings.gauge("hint.bytes", "The size of these rows", ring -> ring.status().hintBytes());

        MetricTable<Holder> holders =
                meters.table(
                        PREFIX,
                        () -> all.get().stream().flatMap(RingMetrics::holders).toList(),
                        holder -> labels(holder.ring()).and("peer", holder.peer().node().name()));
        holders.gauge(
                "missing.writes",
                "Writes on this node that the peer has not reported",
                holder -> holder.peer().lacks());

        var totals = meters.row(PREFIX, all);
        for (Count count : Count.values()) {
            var sum =
                    new MonotonicSum<RingSample>(
                            RingSample::id, ring -> ring.status().counts().get(count));
            LongSupplier earlier = count == Count.LOSSES ? earlierLosses : () -> 0;
            totals.counter(
                    count.name().toLowerCase(Locale.ROOT).replace('_', '.'),
                    help(count),
                    samples -> sum.applyAsDouble(samples) + (double) earlier.getAsLong());
        }
    }

    private static Tags labels(RingSample ring) {
        return Tags.of("keyspace", ring.keyspace());
    }

    private static Stream<Holder> holders(RingSample ring) {
        return ring.status().peers().stream().map(peer -> new Holder(ring, peer));
    }

    private static String help(Count count) {
        return switch (count) {
            case READ_REPAIRS -> "Rows that reads sent to replicas that had answered with less";
            case ROWS_PULLED -> "Rows that anti-entropy changed on this node";
            case WALKS -> "Walks over all rows of another replica";
            case HINTS_KEPT -> "Rows taken for silent replicas";
            case HINTS_DELIVERED -> "Hints that reached their replicas";
            case HINTS_DROPPED -> "Hints that expired or found no space";
            case SCRUBS -> "Checks of all rows";
            case LOSSES -> "How often this node found that it had lost writes or rows";
            case ROWS_TOO_LARGE -> "Merges put off because the row would not fit a message";
        };
    }
}
