package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.MemoryStore;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Injects a random selection of faults into a cluster until it is healed. */
final class RingFaults {

    enum Kind {
        CRASH,
        PARTITION,
        ONE_WAY,
        LOSS,
        SLOW_NETWORK,
        PAUSE,
        STALLED_JOURNAL,
        STALLED_STORE,
        FULL_DISK,
        FALSE_DEATH,
        NO_DIRECTORY,
        REPLACED_MEMBER,
        TORN_JOURNAL,
        WIPED_DISK,
        OLD_DISK,
        ROT
    }

    private static final int NODES_MAX = 9;
    private static final long OPERATOR_NANOS = 2_000_000_000L;

    private final RingCluster cluster;
    private final Timeline time;
    private final CausalOracle oracle;
    private final Consumer<String> tally;
    private final List<Kind> kinds = new ArrayList<>(List.of(Kind.PARTITION));
    private final List<RingNode> destroyed = new ArrayList<>();
    private boolean hasHarmedADisk;
    private int round;

    RingFaults(RingCluster cluster, CausalOracle oracle, Consumer<String> tally) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.oracle = oracle;
        this.tally = tally;
        boolean losesData = time.oneIn(2);
        for (Kind kind : Kind.values()) {
            boolean isHarmless = kind.compareTo(Kind.REPLACED_MEMBER) < 0;
            if (isHarmless ? time.oneIn(2) : losesData && time.oneIn(3)) kinds.add(kind);
        }
    }

    /** Begins a round of faults. Nothing of an earlier one goes on. */
    void begin() {
        round++;
        scheduleNext();
    }

    private void scheduleNext() {
        later(
                time.oneIn(12) ? 9_000 : 800,
                () -> {
                    inject(time.any(kinds), cluster.node(time.any(cluster.members)));
                    scheduleNext();
                });
    }

    private void later(long millis, Runnable work) {
        int now = round;
        time.within(
                millis,
                () -> {
                    if (round == now) work.run();
                });
    }

    private void inject(Kind kind, RingNode node) {
        tally.accept(kind.name());
        time.trace(() -> "fault " + kind + " " + node);
        hasHarmedADisk |= kind.compareTo(Kind.REPLACED_MEMBER) > 0;
        switch (kind) {
            case CRASH -> node.crash();
            case PARTITION -> cluster.cutOff(node, time.any(cluster.nodes));
            case ONE_WAY -> cluster.loss = (from, _, _) -> from == node;
            case LOSS -> cluster.loss = (_, _, _) -> time.oneIn(4);
            case SLOW_NETWORK -> cluster.networkMillis = time.any(List.of(2, 30, 200));
            case PAUSE -> node.isPaused = true;
            case STALLED_JOURNAL -> node.isJournalStalled = true;
            case STALLED_STORE -> node.disk.store.stall(true);
            case FULL_DISK -> node.fillDisk();
            case FALSE_DEATH -> node.markDead(time.any(cluster.nodes));
            case NO_DIRECTORY -> cluster.hasDirectory = !cluster.hasDirectory;
            case REPLACED_MEMBER -> replace(node);
            case TORN_JOURNAL -> node.tearJournal(time.random.nextInt(30));
            case WIPED_DISK -> swapLater(node, new RingDisk(new MemoryStore()));
            case OLD_DISK -> swapLater(node, node.disk.copy());
            case ROT -> corrupt(node);
        }
        later(2_000, () -> recover(node));
        if (time.oneIn(2)) later(4_000, cluster::heal);
    }

    /** The last full replica is removed only from a ring at rest, and stays to hand over. */
    private void replace(RingNode node) {
        boolean hasAnother =
                cluster.ring.at(Ring.Stage.FULL).stream()
                        .anyMatch(full -> !full.equals(node.id) && cluster.members.contains(full));
        if (cluster.nodes.size() >= NODES_MAX) return;
        if (!hasAnother && !cluster.ring.matchesVoters(cluster.members)) return;
        cluster.replace(node);
        if (hasAnother && time.oneIn(2)) {
            node.crash();
            destroyed.add(node);
        }
    }

    private void swapLater(RingNode node, RingDisk disk) {
        int losses = node.losses;
        later(
                3_000,
                () -> {
                    if (node.losses > losses) return;
                    oracle.hasSilentLoss = true;
                    node.restartOn(disk);
                });
    }

    private void corrupt(RingNode node) {
        if (cluster.ring.settings().copies() == 1) return;
        oracle.hasCorruption = true;
        Bytes key = time.any(CausalOracle.KEYS);
        if (time.millis() % 2 == 0) node.corrupt(key);
        else node.corruptUnderTheCache(key);
    }

    private void recover(RingNode node) {
        if (destroyed.contains(node)) return;
        node.start();
        node.clearFaults();
    }

    void heal() {
        time.trace(() -> "healed");
        round++;
        cluster.heal();
        cluster.networkMillis = 2;
        cluster.hasDirectory = true;
        cluster.nodes.forEach(this::recover);
        if (hasHarmedADisk) giveUpTheDestroyed();
        if (hasHarmedADisk) acceptLosses(round);
    }

    /**
     * Until the next faults, the operator lets the ring go on if all its holders have lost rows.
     */
    private void acceptLosses(int healedRound) {
        if (round != healedRound) return;
        if (cluster.replicas().stream().anyMatch(RingNode::awaitsRecovery))
            cluster.propose(new RingChange.Recover());
        time.at(time.nanos() + OPERATOR_NANOS, () -> acceptLosses(healedRound));
    }

    /** Replicas that have lost rows wait for a removed holder until the operator gives it up. */
    private void giveUpTheDestroyed() {
        cluster.ring = cluster.ring.after(new RingChange.Follow(), cluster.members, Zones.NONE);
        cluster.announce();
        for (RingNode node : destroyed) {
            cluster.ring
                    .seatOf(node.id)
                    .ifPresent(seat -> cluster.propose(new RingChange.Left(seat)));
        }
    }
}
