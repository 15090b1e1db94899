package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/**
 * One seed with times to live, counters or sets, alterations, and a wrong clock. It has two rounds
 * of faults, so that the second meets closed gaps and finished alterations.
 */
final class RingFeatureSimulation {

    /** The first seed of this kind. Lower ones are those of {@link RingSimulation} alone. */
    static final long SEEDS_FROM = 1_000_000;

    private static final long FAULTY_MILLIS = 9_000;
    private static final long BETWEEN_MILLIS = 12_000;
    private static final long ALTERATION_MILLIS_MAX = 90_000;
    private static final long CONVERGENCE_MILLIS = 25_000;
    private static final long TWO_DAYS_MILLIS = 172_800_000;
    private static final int CLIENTS = 3;

    /** The check of all quorums costs more than an event, and a write takes more events. */
    private static final int EVENTS_PER_CHECK = 8;

    private final Timeline time;
    private final RingCluster cluster;
    private final CausalOracle oracle;
    private final Map<String, Long> tally;
    private final Optional<DataTypeClients> dataTypes;
    private final boolean alters;
    private RingSettings wanted;
    private long events;

    RingFeatureSimulation(long seed, Map<String, Long> tally) {
        this.time = new Timeline(seed);
        this.tally = tally;
        int copies = time.any(List.of(1, 2, 3, 3, 3, 4, 5));
        int majority = RingSettings.majority(copies);
        wanted =
                new RingSettings(
                        copies,
                        majority,
                        majority,
                        time.any(List.of(RingSettings.Conflict.values())));
        cluster =
                new RingCluster(
                        time,
                        copies + time.random.nextInt(3),
                        wanted,
                        RingSimulation.limits(time, RingLimits.defaults()));
        cluster.hasAllFeatures = true;
        cluster.fsyncMillis = time.any(List.of(1, 5, 40));
        setClocks();
        cluster.nodes.forEach(RingNode::restart);
        alters = !time.oneIn(3);
        oracle = new CausalOracle(cluster);
        oracle.delayMillisMax = 205;
        dataTypes =
                wanted.conflict().isDataType()
                        ? Optional.of(new DataTypeClients(cluster, oracle, this::count))
                        : Optional.empty();
        if (dataTypes.isEmpty()) cluster.observer = oracle;
    }

    /** Of two members, one that is behind would keep values for as long. */
    private void setClocks() {
        for (RingNode node : cluster.nodes)
            node.wallAheadMillis =
                    time.random.nextInt(
                            -CausalOracle.SKEW_MILLIS_MAX, CausalOracle.SKEW_MILLIS_MAX);
        if (cluster.nodes.size() == 1 || time.oneIn(3)) return;
        time.any(cluster.nodes).wallAheadMillis =
                cluster.nodes.size() > 2 && time.oneIn(3) ? -TWO_DAYS_MILLIS : TWO_DAYS_MILLIS;
    }

    private void count(String what) {
        tally.merge(what, 1L, Long::sum);
    }

    /** Returns a hash of all that was sent. */
    long run() {
        time.trace(() -> wanted + " " + cluster.limits);
        var faults = new RingFaults(cluster, oracle, this::count);
        strike(faults);
        pass(BETWEEN_MILLIS);
        strike(faults);

        for (long left = ALTERATION_MILLIS_MAX; cluster.ring.target().isPresent(); left -= 1_000) {
            assertTrue(left > 0, () -> "the alteration does not end: " + cluster.ring);
            pass(1_000);
        }
        assertEquals(wanted, cluster.ring.settings());
        if (oracle.hasCorruption) RingSimulation.exposeCorruption(cluster);
        pass(CONVERGENCE_MILLIS);
        requireConverged();
        time.advance(RingSimulation.IDLE_MILLIS);
        dataTypes.ifPresent(DataTypeClients::requireBoundedState);
        requireRepaired();
        requireConverged();
        time.advance(CONVERGENCE_MILLIS);
        if (!oracle.hasCorruption) requireNoRowsOutside();
        RingSimulation.requireIdle(cluster, tally);
        tally.merge("Expiry", (long) oracle.expiries, Long::sum);
        return cluster.hash;
    }

    private void strike(RingFaults faults) {
        long end = time.millis() + FAULTY_MILLIS;
        BooleanSupplier continues = () -> time.millis() < end;
        var load = new RingClient.Load(continues, 2_500, cluster.members, OptionalInt.empty());
        dataTypes.ifPresent(clients -> clients.start(continues));
        for (int i = 0; i < CLIENTS && dataTypes.isEmpty(); i++)
            new RingClient(cluster, oracle, this::count, load).beginSession();
        if (alters) scheduleAlteration(continues);
        faults.begin();
        pass(FAULTY_MILLIS);
        faults.heal();
    }

    private void pass(long millis) {
        time.advance(
                millis,
                () -> {
                    if (dataTypes.isEmpty() && ++events % EVENTS_PER_CHECK == 0)
                        QuorumOverlapCheck.requireOfEveryRead(cluster, oracle);
                });
    }

    private void scheduleAlteration(BooleanSupplier continues) {
        time.within(
                time.oneIn(2) ? 2_000 : 12_000,
                () -> {
                    if (!continues.getAsBoolean()) return;
                    if (cluster.hasDirectory) alter();
                    scheduleAlteration(continues);
                });
    }

    /** To any settings with R + W > N, on any members. */
    private void alter() {
        List<NodeId> members = new ArrayList<>(cluster.members);
        Collections.shuffle(members, time.random);
        int copies = 1 + time.random.nextInt(Math.min(members.size(), RingSettings.COPIES_MAX));
        int r = 1 + time.random.nextInt(copies);
        wanted =
                new RingSettings(
                        copies,
                        r,
                        time.random.nextInt(copies - r + 1, copies + 1),
                        wanted.conflict());
        time.trace(() -> "alter to " + wanted + " on " + members.subList(0, copies));
        cluster.alter(copies, r, wanted.w(), members.subList(0, copies));
        count("Alteration");
    }

    private void requireConverged() {
        dataTypes.ifPresentOrElse(DataTypeClients::requireConverged, oracle::requireConverged);
        oracle.requireExpired(CONVERGENCE_MILLIS / 2);
    }

    private void requireRepaired() {
        List<RingReply> replies = new ArrayList<>();
        cluster.node(time.any(cluster.members))
                .call(
                        new RingRequest.Repair(
                                RingValues.options(OptionalInt.empty(), 0, RingSession.NONE)),
                        replies::add);
        time.advance(1_100);
        assertEquals(
                List.of(new RingReply.Compared(cluster.ring.replicas(), List.of(), List.of())),
                replies);
    }

    private void requireNoRowsOutside() {
        for (NodeId member : cluster.members) {
            if (cluster.ring.holders().contains(member)) continue;
            assertEquals(
                    Map.of(),
                    cluster.node(member)
                            .rows()
                            .page(ScanRange.between(Bytes.EMPTY, Optional.empty()), DotSet.NONE)
                            .rows());
        }
    }
}
