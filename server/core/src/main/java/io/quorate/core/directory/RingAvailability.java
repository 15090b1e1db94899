package io.quorate.core.directory;

import static io.quorate.core.directory.AvailabilityImpact.among;
import static io.quorate.core.directory.AvailabilityImpact.remark;
import static io.quorate.core.directory.AvailabilityImpact.without;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.Zones;

import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether a ring stays available, by the keyspace's own R and W, when nodes stop or the
 * membership changes.
 *
 * @param up the nodes that respond, and whose disks accept writes
 * @param serving the nodes that are up and count toward R and W
 */
public record RingAvailability(Ring ring, SortedSet<NodeId> up, SortedSet<NodeId> serving) {

    /**
     * The impact of stopping some nodes: safe if enough replicas for R and W remain, and no stopped
     * node is still handing off its keys.
     */
    public AvailabilityImpact ofStop(Set<NodeId> stopped) {
        if (Collections.disjoint(ring.holders(), stopped))
            return AvailabilityImpact.safe("is not concerned");
        SortedSet<NodeId> leavers = among(among(ring.at(Ring.Stage.LEAVING), stopped), up);
        if (!leavers.isEmpty())
            return AvailabilityImpact.unsafe("still takes keys over from " + NodeId.join(leavers));
        int left = without(among(ring.replicas(), serving), stopped).size();
        if (left >= needed()) return AvailabilityImpact.safe(count(left));
        SortedSet<NodeId> others = without(ring.replicas(), stopped);
        return AvailabilityImpact.unsafe(
                count(left)
                        + remark("down or unable to write", without(others, up))
                        + remark("joining", without(among(others, up), serving)));
    }

    /**
     * Whether a membership change is safe for the keyspace. It is safe if enough replicas for R and
     * W will be serving once the new replicas have joined. If too few serve even without the
     * change, it is safe as long as it leaves no fewer, so that the operator can make repairs.
     *
     * <p>A change that removes W replicas that are down may lose acknowledged writes, so it is
     * unsafe. With W=1, this risk only causes a warning.
     *
     * @param cluster group 1's members before the change
     * @param usesPlacement whether learners may have held replicas
     */
    public AvailabilityImpact ofChange(
            Members cluster, TargetMembership target, Zones zones, boolean usesPlacement) {
        Set<NodeId> voters = target.voters().keySet();
        int neededInTheEnd =
                ring.target()
                        .map(Ring.Target::settings)
                        .map(goal -> Math.max(goal.r(), goal.w()))
                        .orElse(0);
        if (voters.size() < Math.min(neededInTheEnd, cluster.nextVoters().size()))
            return AvailabilityImpact.unsafe(
                    "is being altered to need "
                            + neededInTheEnd
                            + " replicas; too few voters would be left");
        // Assume that new voters are up, because they become voters only once they have caught up.
        SortedSet<NodeId> present = without(voters, cluster.voters());
        present.addAll(up);
        // The planner gives no replica to a node that is down.
        Set<NodeId> takers = usesPlacement ? among(voters, present) : voters;
        Ring next = ring.after(new RingChange.Follow(), ring.hosts(takers, target.ids()), zones);
        int after = servingInTheEnd(next, present);
        // A learner's replica can be lost while the voters go on, so its vacant seat counts too.
        int seats =
                usesPlacement
                        ? ring.settings().copies()
                        : Math.max(cluster.voters().size(), ring.holders().size());
        SortedSet<NodeId> lost = lostWith(next, Math.min(ring.settings().copies(), seats));
        // The writes of members that were removed earlier are no loss of this change.
        if (Collections.disjoint(lost, cluster.ids())) lost.clear();
        String loss = remark("it loses the writes that only these have", lost);
        // With W=1, losing one disk may lose writes anyway. So only warn about lost writes, instead
        // of refusing the membership change.
        boolean keepsWrites = lost.isEmpty() || ring.settings().w() == 1;
        if (after >= needed())
            return new AvailabilityImpact(keepsWrites, count(after) + pause(next) + loss);
        Set<NodeId> hosts = ring.hosts(cluster.nextVoters(), cluster.target().ids());
        Ring unchanged = ring.after(new RingChange.Follow(), hosts, zones);
        SortedSet<NodeId> absent = without(next.holders(), present);
        boolean hasNewcomers = !serving.containsAll(among(next.replicas(), present));
        return new AvailabilityImpact(
                keepsWrites && after >= servingInTheEnd(unchanged, present),
                count(after)
                        + remark(hasNewcomers ? "no replica can join without" : "down", absent)
                        + (voters.size() < needed() ? "; too few voters would be left" : "")
                        + loss);
    }

    /**
     * How many replicas will serve after the replica set has changed to {@code next}. New replicas
     * count only if they can join. Joining requires every replica of {@code next} to be up. If no
     * replica is serving now, it also requires the replicas that are leaving the set to be up.
     */
    private int servingInTheEnd(Ring next, Set<NodeId> present) {
        boolean canJoin =
                present.containsAll(next.replicas())
                        && (!serving.isEmpty() || present.containsAll(next.holders()));
        return canJoin ? next.replicas().size() : among(next.replicas(), serving).size();
    }

    private String pause(Ring next) {
        SortedSet<NodeId> newcomers = without(next.replicas(), serving);
        boolean pauses = next.replicas().size() - newcomers.size() < needed();
        return pauses ? remark("it pauses until these have joined", newcomers) : "";
    }

    /**
     * The replicas whose removal may lose acknowledged writes: those that are leaving and down.
     * Empty if fewer than W copies of the data would be missing after their removal. A replica that
     * was removed earlier counts as a missing copy until its replacement has joined.
     *
     * <p>Also empty if all remaining replicas are known to lack the data, because the removal then
     * waits for the leaving replicas to come back up, and loses no write. This exception does not
     * apply if a remaining replica is down or out of space, since that replica may have the data.
     */
    private SortedSet<NodeId> lostWith(Ring next, int copies) {
        SortedSet<NodeId> silent = without(next.at(Ring.Stage.LEAVING), up);
        SortedSet<NodeId> joining = without(ring.joining(), serving);
        int kept = without(without(ring.holders(), silent), joining).size();
        int gone = copies - kept;
        boolean mayHaveData = !serving.isEmpty() || !up.containsAll(next.at(Ring.Stage.FULL));
        return mayHaveData && gone >= ring.settings().w() ? silent : new TreeSet<>();
    }

    private int needed() {
        return ring.replicasNeeded();
    }

    private String count(int replicas) {
        String left = replicas + " of " + ring.settings().copies() + " replicas";
        String quorums = "R=" + ring.settings().r() + " W=" + ring.settings().w();
        return "would have " + left + ", and needs " + needed() + " for " + quorums;
    }
}
