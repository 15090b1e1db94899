package io.quorate.simulation.fault;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.MembershipSync;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Moves replicas, calls moves off, changes copies, drains nodes, pauses the planner and sets the
 * voters, at random times. It also repeats earlier requests, as a deposed leader of group 1 might.
 */
public final class PlacementOperator {

    private static final long PAUSE_MEAN_NANOS = 200_000_000;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;
    private final List<PlacementChange> earlier = new ArrayList<>();

    public PlacementOperator(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        random = groups.first().world().randomness().of("placement operator");
    }

    public void scheduleNext() {
        healer.after(
                Randomness.exponential(random, PAUSE_MEAN_NANOS),
                () -> {
                    cluster.leader()
                            .filter(SimulatedHost::isUp)
                            .ifPresent(leader ->
                                    change(leader).ifPresent(change -> ask(leader, change)));
                    scheduleNext();
                });
    }

    private void ask(SimulatedHost leader, PlacementChange change) {
        if (change instanceof PlacementChange.BeginMove
                || change instanceof PlacementChange.CancelMove) earlier.add(change);
        leader.propose(GroupId.FIRST, new Command.ChangePlacement(change), () -> {});
    }

    private Optional<PlacementChange> change(SimulatedHost leader) {
        KeyValueMachine state = leader.replica(GroupId.FIRST).orElseThrow().state();
        Directory directory = state.directory();
        Members members = state.members().orElse(Members.NONE);
        List<KeyspaceLocation> all =
                directory.locations().stream().filter(its -> its.ring().isEmpty()).toList();
        if (all.isEmpty()
                || members.isEmpty()
                || state.clusterVersion() < ClusterVersion.WITH_PLACEMENT) return Optional.empty();
        KeyspaceLocation location = any(all);
        GroupId group = location.group();
        PlacementSettings settings = directory.placement();
        return switch (random.nextInt(20)) {
            case 0, 1 -> copies(leader, location, members);
            case 2, 3 ->
                    Optional.of(
                            settings.draining().isEmpty()
                                    ? new PlacementChange.SetDraining(any(members.ids()), true)
                                    : new PlacementChange.SetDraining(
                                            any(settings.draining()), false));
            case 4 ->
                    Optional.of(
                            new PlacementChange.SetPaused(
                                    !settings.isPaused() && random.nextInt(3) == 0));
            case 5 -> Optional.of(new PlacementChange.SetVoters(any(List.of(0, 0, 3, 3, 4, 5))));
            case 6, 7 -> earlier.isEmpty() ? Optional.empty() : Optional.of(any(earlier));
            default ->
                    location.placed()
                            .map(set ->
                                    set.move().isPresent()
                                            ? new PlacementChange.CancelMove(group, set.moves())
                                            : new PlacementChange.BeginMove(
                                                    group,
                                                    set.moves(),
                                                    Optional.of(any(set.nodes())),
                                                    Optional.of(any(members.ids())),
                                                    ReplicaMove.Reason.OPERATOR));
        };
    }

    /** A group on all members is placed only when it has them all, as the service demands. */
    private Optional<PlacementChange> copies(
            SimulatedHost leader, KeyspaceLocation location, Members members) {
        boolean hasAll =
                leader.replica(location.group())
                        .flatMap(its -> its.state().members())
                        .filter(its -> MembershipSync.hasMembersOf(its, members))
                        .isPresent();
        if (location.placed().isEmpty() && !hasAll) return Optional.empty();
        int copies = random.nextInt(groups.placement().orElseThrow().copiesMin(), 6);
        return Optional.of(new PlacementChange.SetCopies(location.group(), copies, members.ids()));
    }

    private <T> T any(Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }
}
