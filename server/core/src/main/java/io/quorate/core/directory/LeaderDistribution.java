package io.quorate.core.directory;

import io.quorate.core.NodeId;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.ToIntFunction;

/** Spreads leadership evenly: a voter leads at most one group more than any other voter. */
public final class LeaderDistribution {

    /** One node should transfer the leadership of a group to another. */
    public record Move(NodeId from, NodeId to) {}

    private LeaderDistribution() {}

    /**
     * The next leadership transfer, given the live voters and each group's leader; empty if leaders
     * are spread evenly. Nodes with the same input agree on which node hands over a leadership.
     */
    public static Optional<Move> next(SortedSet<NodeId> voters, List<NodeId> leaders) {
        if (voters.isEmpty()) return Optional.empty();
        ToIntFunction<NodeId> led = voter -> Collections.frequency(leaders, voter);
        NodeId most = Collections.max(voters, Comparator.comparingInt(led));
        NodeId fewest = Collections.min(voters, Comparator.comparingInt(led));
        boolean isEven = led.applyAsInt(most) - led.applyAsInt(fewest) <= 1;
        return isEven ? Optional.empty() : Optional.of(new Move(most, fewest));
    }
}
