package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The clients and checks of a ring with times to live, counters or sets, alterations, and a wrong
 * clock. The simulator of one ring and that of whole clusters both use them.
 */
final class RingFeatures {

    private static final long TWO_DAYS_MILLIS = 172_800_000;
    private static final int CLIENTS = 3;

    private final RingView<?> cluster;
    private final Timeline time;
    private final CausalOracle oracle;
    private final Consumer<String> tally;
    private final Optional<DataTypeClients> dataTypes;

    RingFeatures(RingView<?> cluster, CausalOracle oracle, Consumer<String> tally) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.oracle = oracle;
        this.tally = tally;
        cluster.hasAllFeatures = true;
        dataTypes =
                cluster.hasDataType()
                        ? Optional.of(new DataTypeClients(cluster, oracle, tally))
                        : Optional.empty();
    }

    /**
     * Sets all clocks a little off, and often one member's by two days. Of two members neither is
     * behind, because that one would keep values for as long.
     */
    void setClocks() {
        for (RingMember node : cluster.nodes)
            node.wallAheadMillis =
                    time.random.nextInt(
                            -CausalOracle.SKEW_MILLIS_MAX, CausalOracle.SKEW_MILLIS_MAX);
        if (cluster.members.size() == 1 || time.oneIn(3)) return;
        cluster.node(time.any(cluster.members)).wallAheadMillis =
                cluster.members.size() > 2 && time.oneIn(3) ? -TWO_DAYS_MILLIS : TWO_DAYS_MILLIS;
    }

    void startClients(RingClient.Load load) {
        dataTypes.ifPresent(clients -> clients.start(load));
        for (int i = 0; i < CLIENTS && dataTypes.isEmpty(); i++)
            new RingClient(cluster, oracle, tally, load).beginSession();
    }

    /** Runs {@code alter} again and again. It often comes before the last alteration has ended. */
    void scheduleAlterations(long pauseMillisMax, BooleanSupplier continues, Runnable alter) {
        time.within(
                time.oneIn(2) ? 2_000 : pauseMillisMax,
                () -> {
                    if (!continues.getAsBoolean()) return;
                    alter.run();
                    scheduleAlterations(pauseMillisMax, continues, alter);
                });
    }

    /** Any settings with R + W > N, on any members. */
    Ring.Target anyTarget() {
        List<NodeId> members = new ArrayList<>(cluster.members);
        Collections.shuffle(members, time.random);
        int copies = 1 + time.random.nextInt(Math.min(members.size(), RingSettings.COPIES_MAX));
        int r = 1 + time.random.nextInt(copies);
        int w = time.random.nextInt(copies - r + 1, copies + 1);
        var settings = new RingSettings(copies, r, w, cluster.ring.settings().conflict());
        return new Ring.Target(settings, members.subList(0, copies));
    }

    /** The replicas are equal, and have what the clients' history demands. */
    void requireConverged() {
        dataTypes.ifPresentOrElse(DataTypeClients::requireConverged, oracle::requireConverged);
    }

    /** In a ring at rest, counters shrink to one share for each replica, and a repair succeeds. */
    void requireCompactAndRepaired() {
        dataTypes.ifPresent(DataTypeClients::requireBoundedState);
        List<RingReply> replies = new ArrayList<>();
        cluster.callHealed(
                cluster.node(time.any(cluster.members)),
                new RingRequest.Repair(
                        RingValues.options(OptionalInt.empty(), 0, RingSession.NONE)),
                replies::add);
        cluster.await(1_100, () -> !replies.isEmpty());
        assertEquals(
                List.of(new RingReply.Compared(cluster.ring.replicas(), List.of(), List.of())),
                replies);
    }

    /** The replicas that have a value which has expired by a time. */
    List<NodeId> replicasWithValuesExpiredAt(long wallMillis) {
        return cluster.ring.replicas().stream()
                .filter(id -> hasValueExpiredAt(cluster.node(id), wallMillis))
                .toList();
    }

    private static boolean hasValueExpiredAt(RingMember replica, long wallMillis) {
        return CausalOracle.KEYS.stream()
                .flatMap(key -> replica.rows().row(key).values().stream())
                .anyMatch(value -> value.isExpiredAt(wallMillis));
    }

    /** The members that have rows, although they are not in the ring. */
    List<NodeId> outsidersWithRows() {
        var all = ScanRange.between(Bytes.EMPTY, Optional.empty());
        return cluster.members.stream()
                .filter(id -> !cluster.ring.holders().contains(id))
                .filter(id -> !cluster.node(id).rows().page(all, DotSet.NONE).rows().isEmpty())
                .toList();
    }
}
