package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingStatus.Count;
import io.quorate.core.swim.MemberLiveness;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Gauges for each quorum keyspace, and counters for all together. */
final class RingMetrics {

    private static final String PREFIX = "quorate.quorum.";

    private record Holder(RingSample ring, RingStatus.Peer peer) {}

    private RingMetrics() {}

    static void bindTo(Meters meters, GaugeTables tables, Supplier<NodeStats> stats) {
        Supplier<List<RingSample>> rings = () -> stats.get().rings();
        tables.of(PREFIX, rings::get, RingMetrics::labels)
                .flag(
                        "serving",
                        "1 if this node is a replica that counts toward R and W",
                        ring -> ring.status().condition() == ReplicaCondition.SERVING)
                .gauge("replicas", "Its replicas", ring -> ring.status().ring().replicas().size())
                .gauge(
                        "replicas.up",
                        "Those that are not dead, and count toward R and W",
                        ring -> ring.replicasUp(stats.get().liveness().all(MemberLiveness.DEAD)))
                .gauge("replicas.needed", "The larger of R and W", RingSample::replicasNeeded)
                .gauge("keys", "Keys on this node", ring -> ring.status().keys())
                .gauge(
                        "keys.with.siblings",
                        "Those with more than one value",
                        ring -> ring.status().conflicts())
                .gauge(
                        "changes.bytes",
                        "The list of writes that a replica may lack",
                        ring -> ring.status().changesBytes())
                .gauge("hints", "Rows kept for silent replicas", ring -> ring.status().hints())
                .gauge("hint.bytes", "The size of these rows", ring -> ring.status().hintBytes());
        tables.<Holder>of(
                        PREFIX,
                        () -> rings.get().stream().flatMap(RingMetrics::holders).toList(),
                        holder -> labels(holder.ring()).and("peer", holder.peer().node().name()))
                .gauge(
                        "missing.writes",
                        "Writes on this node that the peer has not reported",
                        holder -> holder.peer().lacks());
        for (Count count : Count.values()) {
            meters.counter(
                    PREFIX + count.name().toLowerCase(Locale.ROOT).replace('_', '.'),
                    help(count),
                    meters,
                    new MonotonicSum<>(
                            rings, RingSample::id, ring -> ring.status().counts().get(count)));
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
