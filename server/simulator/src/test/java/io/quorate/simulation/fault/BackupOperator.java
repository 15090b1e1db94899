package io.quorate.simulation.fault;

import io.quorate.core.InvariantViolation;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.storage.SnapshotContents;
import io.quorate.simulation.model.TxnLedger;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Compares the states that backups would save, now and then, with and without a pause of
 * transactions. It checks invariant 7: the checksums match exactly when a backup has all parts of
 * each transaction or none.
 */
public final class BackupOperator {

    private static final long TICK_MEAN_NANOS = 100_000_000;
    private static final long PAUSE_NANOS = 200_000_000;
    private static final long POLL_NANOS = 10_000_000;
    private static final int POLLS_MAX = 10;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final World world;
    private final SplittableRandom random;

    public BackupOperator(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        world = groups.first().world();
        random = world.randomness().of("backups");
    }

    public void begin() {
        healer.after(
                Randomness.exponential(random, TICK_MEAN_NANOS),
                () -> {
                    if (random.nextInt(8) == 0) {
                        drain(POLLS_MAX);
                    } else {
                        save(_ -> true)
                                .ifPresent(isWhole ->
                                        world.hit(
                                                isWhole
                                                        ? Situation.BACKUP_WAS_WHOLE
                                                        : Situation.BACKUP_WAS_TORN));
                        begin();
                    }
                });
    }

    private void drain(int pollsLeft) {
        boolean isDrained = pause(PAUSE_NANOS) == 0;
        if (!isDrained && pollsLeft > 0) {
            healer.after(POLL_NANOS, () -> drain(pollsLeft - 1));
            return;
        }
        if (isDrained && save(SimulatedReplica::leads).orElse(false))
            world.hit(Situation.BACKUP_WAS_WHOLE_IN_A_PAUSE);
        pause(0);
        begin();
    }

    /** Returns how many transactions the leaders have open. */
    private int pause(long nanos) {
        int open = 0;
        for (SimulatedGroup group : groups.all()) {
            for (SimulatedHost host : cluster.hosts()) {
                if (host.isUp()
                        && host.replica(group.id()).filter(SimulatedReplica::leads).isPresent())
                    open += host.process().orElseThrow().hosting().txns().pause(group.id(), nanos);
            }
        }
        return open;
    }

    /** Whether the states of some such replicas are whole; empty if a group has none. */
    private Optional<Boolean> save(Predicate<SimulatedReplica> fits) {
        Optional<KeyValueMachine> first = state(GroupId.FIRST, fits);
        if (first.isEmpty()) return Optional.empty();
        Map<GroupId, KeyValueMachine> states = new TreeMap<>(Map.of(GroupId.FIRST, first.get()));
        for (KeyspaceLocation location : first.get().directory().locations()) {
            Optional<KeyValueMachine> state = state(location.group(), fits);
            if (state.isEmpty()) return Optional.empty();
            states.put(location.group(), state.get());
        }
        return Optional.of(isWhole(states, world.history().state().txns().ledger()));
    }

    /** Whether some states are whole, as their checksums have to say too. */
    private static boolean isWhole(Map<GroupId, KeyValueMachine> states, TxnLedger ledger) {
        Map<GroupId, SnapshotContents> contents = new TreeMap<>();
        Map<GroupId, Long> indexes = new TreeMap<>();
        states.forEach((group, state) -> {
            contents.put(group, SnapshotContents.of(state));
            indexes.put(group, state.applied().index());
        });
        boolean isWhole = ledger.isWhole(indexes, states.get(GroupId.FIRST).directory().last());
        InvariantViolation.require(
                isWhole == SnapshotContents.torn(contents).isEmpty(),
                "a backup at %s is %s, and has the checksums %s",
                indexes,
                isWhole ? "whole" : "torn",
                contents);
        return isWhole;
    }

    private Optional<KeyValueMachine> state(GroupId group, Predicate<SimulatedReplica> fits) {
        return cluster.shuffled(random).stream()
                .filter(host -> host.isUp() && host.isWitness())
                .flatMap(host -> host.replica(group).filter(fits).stream())
                .map(SimulatedReplica::state)
                .findFirst();
    }
}
