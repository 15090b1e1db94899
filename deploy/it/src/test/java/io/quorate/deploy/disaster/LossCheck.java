package io.quorate.deploy.disaster;

import io.quorate.deploy.disaster.Violation.Rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the disks before each step that announces a loss, and tells the ledger which writes the
 * step may lose. It also remembers the losses that were announced for an intact majority.
 */
final class LossCheck {

    private final Disaster disaster;
    private final Fleet fleet;
    private final Ledger ledger;
    private final Story story;
    private final Map<KeyspaceKind, String> doubts = new EnumMap<>(KeyspaceKind.class);

    /** Disks of members that were removed before the last blow are no replicas any more. */
    private List<Machine> removedBeforeBlow = List.of();

    LossCheck(Disaster disaster, Fleet fleet, Ledger ledger, Story story) {
        this.disaster = disaster;
        this.fleet = fleet;
        this.ledger = ledger;
        this.story = story;
    }

    void beforeBlow() {
        removedBeforeBlow =
                fleet.machines().stream().filter(it -> fleet.isRemoved(it.id())).toList();
    }

    /**
     * @param isOutdated whether a blow has fallen since the advice. The doctor could not know what
     *     else the step would then lose
     */
    void beforeStep(Advice.Step step, boolean isOutdated) {
        if (step.losses().isEmpty() && step.torn().isEmpty()) return;
        List<ReplicaCopy> replicas = readDisks();
        story.add("the disks hold %s", replicas);
        Set<KeyspaceKind> announced = kinds(step.losses().keySet());
        Set<KeyspaceKind> torn = kinds(step.torn());
        step.losses()
                .forEach((keyspace, extent) -> {
                    if (extent.equals("all")) torn.addAll(kinds(List.of(keyspace)));
                });
        for (KeyspaceKind kind : announced) {
            if (hasIntactMajority(kind, replicas))
                doubts.put(kind, "the step %s, with the disks %s".formatted(step.kind(), replicas));
        }
        Set<KeyspaceKind> all = EnumSet.copyOf(disaster.keyspaces());
        ledger.announce(
                new AnnouncedLoss(
                        isOutdated ? all : announced,
                        isOutdated ? all : torn,
                        replicas,
                        ledger.standingWrites()));
    }

    private List<ReplicaCopy> readDisks() {
        List<ReplicaCopy> replicas = new ArrayList<>();
        for (Machine machine : fleet.machines()) {
            if (machine.isGone || removedBeforeBlow.contains(machine)) continue;
            replicas.addAll(new DiskReader(machine, disaster.engine(), fleet.scratch()).read());
        }
        return replicas;
    }

    /**
     * The keyspaces with these names. A partition, as in {@code users/3}, names its keyspace, and a
     * star all.
     */
    private Set<KeyspaceKind> kinds(Collection<String> names) {
        Set<KeyspaceKind> kinds = EnumSet.noneOf(KeyspaceKind.class);
        for (KeyspaceKind kind : disaster.keyspaces()) {
            if (names.stream()
                    .anyMatch(name -> name.matches("\\*|" + kind.keyspace() + "(/\\d+)?")))
                kinds.add(kind);
        }
        return kinds;
    }

    private boolean hasIntactMajority(KeyspaceKind kind, List<ReplicaCopy> replicas) {
        String keyspace = kind.isInFirstGroup() ? "default" : kind.keyspace();
        Collection<List<ReplicaCopy>> groups =
                replicas.stream()
                        .filter(replica -> replica.keyspace().equals(keyspace))
                        .filter(replica -> !fleet.isRemoved(replica.machine().id()))
                        .collect(Collectors.groupingBy(ReplicaCopy::group))
                        .values();
        return groups.size() == (kind == KeyspaceKind.PARTITIONED ? KeyspaceKind.PARTITIONS : 1)
                && groups.stream().allMatch(LossCheck::isMajority);
    }

    private static boolean isMajority(List<ReplicaCopy> group) {
        ReplicaCopy newest =
                group.stream().max(Comparator.comparingLong(ReplicaCopy::position)).orElseThrow();
        return group.stream().filter(it -> newest.voters().contains(it.id())).count()
                >= newest.votersNeeded();
    }

    /** Call it after the last read. A loss that has come true was not announced without cause. */
    void verify() {
        doubts.forEach((kind, facts) -> {
            if (ledger.hasLostWrites(kind)) return;
            throw new Violation(
                    Rule.LOSS_WITHOUT_CAUSE,
                    "'%s' had an intact majority before %s".formatted(kind.keyspace(), facts));
        });
    }
}
