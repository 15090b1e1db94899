package io.quorate.core.directory;

import static io.quorate.core.directory.AvailabilityImpact.among;
import static io.quorate.core.directory.AvailabilityImpact.remark;
import static io.quorate.core.directory.AvailabilityImpact.without;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Members.Phase;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.vote.Quorums;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether a consensus group keeps its quorum when nodes stop or the membership changes. It
 * checks the election quorum, which is never smaller than the write quorum: a group that cannot
 * elect fails as soon as its leader does.
 *
 * @param voters at least one
 * @param jointVoters the second set of voters during joint consensus, else empty
 * @param writeQuorum as in {@link Members}
 * @param up the nodes that respond, and whose disks accept writes
 * @param caughtUp the nodes that are up and have what the group has committed
 */
public record GroupAvailability(
        SortedSet<NodeId> voters,
        SortedSet<NodeId> jointVoters,
        int writeQuorum,
        boolean hasLeader,
        SortedSet<NodeId> up,
        SortedSet<NodeId> caughtUp) {

    /** The impact of stopping these nodes. Stopping is safe if the group keeps its quorums. */
    public AvailabilityImpact ofStop(Set<NodeId> stopped) {
        if (Collections.disjoint(allVoters(), stopped))
            return AvailabilityImpact.safe("is not concerned");
        SortedSet<NodeId> left = without(caughtUp, stopped);
        Optional<String> shortage = shortage(left);
        if (shortage.isPresent()) return AvailabilityImpact.unsafe(shortage.get());
        return hasLeader
                ? AvailabilityImpact.safe(count(voters, left))
                : AvailabilityImpact.unsafe("has no leader yet");
    }

    /**
     * How a membership change affects this group's availability. The change is safe if the group
     * has its quorums afterward. If the group already lacks them, any change that removes no
     * working voter counts as safe, so that the operator can still repair the group.
     *
     * @param cluster the cluster's members before the change, as group 1 lists them
     */
    public AvailabilityImpact ofChange(Members cluster, TargetMembership target) {
        SortedSet<NodeId> next = new TreeSet<>(target.voters().keySet());
        SortedSet<NodeId> removed = among(without(cluster.ids(), target.ids()), allVoters());
        if (!hasLeader && shortage(up).isPresent()) {
            return new AvailabilityImpact(
                    removed.isEmpty(), "cannot follow, because it " + noElection());
        }
        // New voters count as ready, because they begin to vote only after they have caught up.
        SortedSet<NodeId> ready = without(next, cluster.voters());
        ready.addAll(without(up, allVoters()));
        ready.addAll(caughtUp);
        Optional<String> shortage = shortage(next, ready);
        if (shortage.isEmpty()) return AvailabilityImpact.safe(count(next, ready));
        boolean isNoWorse = shortage(caughtUp).isPresent() && among(removed, up).isEmpty();
        return new AvailabilityImpact(isNoWorse, shortage.get());
    }

    /**
     * How a change of the cluster's members affects a placed group, which does not follow them. A
     * voter that is up must be drained before it leaves. One that is down may leave, if the group
     * can do without it: the planner then makes its replica again. A node that was removed earlier
     * does not count.
     */
    public AvailabilityImpact ofChange(
            ReplicaSet placed, Members cluster, TargetMembership target) {
        SortedSet<NodeId> leaving = without(among(placed.nodes(), cluster.ids()), target.ids());
        leaving.removeAll(NodeId.nodesOf(placed.learners()));
        SortedSet<NodeId> undrained = among(leaving, up);
        if (undrained.isEmpty()) return ofStop(leaving);
        return AvailabilityImpact.unsafe(
                "has a replica on " + NodeId.join(undrained) + ": run 'kvctl member drain' first");
    }

    /** The likely reason why the group's membership does not yet match the cluster's. */
    public String whyBehind(Members cluster) {
        if (!hasLeader) return shortage(up).isPresent() ? noElection() : "has no leader";
        Optional<String> shortage = shortage(cluster.voters(), up);
        if (shortage.isPresent()) return shortage.get();
        SortedSet<NodeId> newcomers = without(cluster.voters(), voters);
        if (newcomers.isEmpty()) return "is changing its members";
        String down = remark("down", without(newcomers, up));
        return "waits for " + NodeId.join(newcomers) + " to catch up" + down;
    }

    private String noElection() {
        String quorum = needed(voters) + " of " + voters.size() + " voters";
        String down = remark("down", without(allVoters(), up));
        return "has no leader, and needs " + quorum + " to elect one" + down;
    }

    private SortedSet<NodeId> allVoters() {
        var all = new TreeSet<>(voters);
        all.addAll(jointVoters);
        return all;
    }

    private Optional<String> shortage(Set<NodeId> ready) {
        return shortage(voters, ready)
                .or(() -> jointVoters.isEmpty() ? Optional.empty() : shortage(jointVoters, ready));
    }

    private Optional<String> shortage(Collection<NodeId> of, Set<NodeId> ready) {
        if (among(of, ready).size() >= needed(of)) return Optional.empty();
        SortedSet<NodeId> missing = without(of, ready);
        return Optional.of(
                count(of, ready)
                        + remark("down or unable to write", without(missing, up))
                        + remark("catching up", without(among(missing, up), caughtUp)));
    }

    private String count(Collection<NodeId> of, Set<NodeId> ready) {
        int left = among(of, ready).size();
        return "would have " + left + " of " + of.size() + " voters, and needs " + needed(of);
    }

    private int needed(Collection<NodeId> of) {
        List<Member> members = Members.withoutAddresses(of, List.of()).members();
        var quorums = Quorums.of(new Members(Phase.SETTLED, members, List.of(), writeQuorum, 0, 0));
        var some = new TreeSet<NodeId>();
        for (NodeId voter : of) {
            if (!quorums.isQuorum(Quorums.Purpose.ELECT, some)) some.add(voter);
        }
        return some.size();
    }
}
