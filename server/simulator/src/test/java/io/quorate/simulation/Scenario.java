package io.quorate.simulation;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The kinds of runs. Each has its own range of seeds, so a seed alone repeats a run. */
enum Scenario {
    RAFT(0, 10_000, () -> wantedOf(EngineKind.RAFT)),
    PAXOS(0, 10_000, () -> wantedOf(EngineKind.PAXOS)),
    USERS(0, 2_000, Situation::ofUsers),
    TRANSACTIONS(RunPlan.TXN_SEEDS_FROM, 10_000, Situation::ofTxns),
    CACHES(RunPlan.CACHE_SEEDS_FROM, 10_000, Situation::ofCaches),
    SITES(RunPlan.STANDBY_SEEDS_FROM, 10_000, Situation::ofSites),
    RINGS(RunPlan.RING_SEEDS_FROM, 2_000, Situation::ofRingFeatures),
    PLACEMENT(RunPlan.PLACED_SEEDS_FROM, 10_000, Situation::ofPlacement),
    PLACEMENT_IN_SITES(RunPlan.PLACED_STANDBY_SEEDS_FROM, 10_000, Situation::ofPlacementInSites),
    RECOVERIES(RunPlan.RECOVERY_SEEDS_FROM, 10_000, Situation::ofRecoveries),
    LOST_GROUPS(RunPlan.LOST_GROUP_SEEDS_FROM, 10_000, Situation::ofLostGroups),
    LARGEST(RunPlan.LARGEST_SEEDS_FROM, 100, () -> Set.of(Situation.MOVE_FINISHED));

    private final long base;

    /** How many seeds the soak runs under each engine. They meet every wanted situation. */
    final int soakSeeds;

    @SuppressWarnings("ImmutableEnumChecker") // Each supplier is a pure function.
    private final Supplier<Set<Situation>> wanted;

    Scenario(long base, int soakSeeds, Supplier<Set<Situation>> wanted) {
        this.base = base;
        this.soakSeeds = soakSeeds;
        this.wanted = wanted;
    }

    /** The scenario with a name such as {@code lost-groups}. */
    static Scenario named(String word) {
        for (Scenario scenario : values()) {
            if (scenario.word().equals(word)) return scenario;
        }
        throw new IllegalArgumentException(
                "no scenario "
                        + word
                        + ", only "
                        + Arrays.stream(values()).map(Scenario::word).toList());
    }

    private static Set<Situation> wantedOf(EngineKind engine) {
        return Arrays.stream(Situation.values())
                .filter(situation -> situation.isWanted(engine))
                .collect(Collectors.toSet());
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The seed of this scenario's run with a number from 1 on. */
    long seed(long number) {
        return base + number * stride();
    }

    /** The distance from one seed to the next. The seeds with users are negative. */
    int stride() {
        return this == USERS ? -1 : 1;
    }

    List<EngineKind> engines() {
        return switch (this) {
            case RAFT -> List.of(EngineKind.RAFT);
            case PAXOS -> List.of(EngineKind.PAXOS);
            default -> List.of(EngineKind.values());
        };
    }

    /** The situations that this scenario is meant to bring about, and that some runs lack. */
    List<Situation> missedBy(CoverageCounts counts) {
        return wanted.get().stream()
                .filter(situation -> counts.of(situation) == 0)
                .sorted()
                .toList();
    }
}
