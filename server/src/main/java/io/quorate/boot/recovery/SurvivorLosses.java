package io.quorate.boot.recovery;

import io.quorate.core.NodeId;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.Command;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.KeyspaceLoss.Extent;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.replica.standby.StandbyStatus;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a sole survivor gives up of each keyspace.
 *
 * @param lastEntries the end of each log that goes on. A damaged store has none
 * @param lost the groups of which the survivor has an empty or diverged replica, and which may have
 *     had writes
 * @param groups the groups and rings to speak of
 */
record SurvivorLosses(
        NodeId self,
        Directory directory,
        Map<GroupId, Long> lastEntries,
        Set<GroupId> lost,
        List<GroupId> groups) {

    /** Group 1, and all other groups and rings whose loss is not recorded yet. */
    static List<GroupId> allOf(Directory directory) {
        return Stream.concat(
                        Stream.of(GroupId.FIRST),
                        directory.locations().stream()
                                .filter(location -> !location.isLost())
                                .map(KeyspaceLocation::group))
                .toList();
    }

    /** One line for each keyspace or partition. */
    List<String> lines() {
        return groups.stream().map(group -> name(group) + ": " + describe(group)).toList();
    }

    private String name(GroupId group) {
        return group.isFirst()
                ? "default, and the other keyspaces of group 1"
                : StandbyStatus.keyspaceOf(directory, group);
    }

    private String describe(GroupId group) {
        if (lost.contains(group) && lastEntries.containsKey(group))
            return "all keys. It goes on empty, because the cluster's version is below 10: keep"
                    + " its clients away, delete it, and restore it";
        if (hasNoData(group))
            return "all keys, because "
                    + self
                    + " has no usable copy of them. Restore it, or see 'kvctl keyspace recover'";
        if (lastEntries.containsKey(group))
            return "the writes after entry " + lastEntries.get(group);
        return directory.find(group).orElseThrow().ring().isPresent()
                ? "the writes that " + self + " lacks"
                : "its store is damaged, and stays stopped";
    }

    private boolean hasNoData(GroupId group) {
        return lost.contains(group)
                || directory
                        .find(group)
                        .filter(location ->
                                location.replicaOn(self).isEmpty()
                                        || location.isLostWithAllBut(List.of(self)))
                        .isPresent();
    }

    /**
     * The commands by which group 1 records the losses. The list of losses itself marks the lost
     * groups on all members, and comes last.
     */
    List<Command> commands() {
        List<Command> commands = new ArrayList<>();
        for (GroupId group : lost)
            directory
                    .replicasOf(group)
                    .map(set -> new PlacementChange.MarkLost(group, set.moves()))
                    .ifPresent(mark -> commands.add(new Command.ChangePlacement(mark)));
        commands.add(new Command.RecordLosses(groups.stream().map(this::lossOf).toList()));
        return commands;
    }

    /** The commands that let each ring go on without what a hole in the journal has cost it. */
    List<Command> ringRecoveries() {
        return directory.locations().stream()
                .filter(location -> location.ring().isPresent())
                .<Command>map(location ->
                        new Command.ChangeRing(location.group(), new RingChange.Recover()))
                .toList();
    }

    private KeyspaceLoss lossOf(GroupId group) {
        return KeyspaceLoss.of(
                StandbyStatus.keyspaceOf(directory, group),
                hasNoData(group) ? Extent.LOST : Extent.MINORITY);
    }
}
