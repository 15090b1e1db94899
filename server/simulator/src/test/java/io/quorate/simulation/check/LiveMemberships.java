package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.RequiredQuorums;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The memberships that may count somewhere now: one at a time is changed, and any two quorums of
 * them intersect.
 */
final class LiveMemberships implements RequiredQuorums {

    private record Pair(Members one, Members other) {}

    private final List<ObservedRaftNode> nodes;
    private final CoverageCounts counts;

    /** Whose quorums were tried and intersect; nobody sees the order. */
    private final Set<Pair> intersecting = new HashSet<>();

    /** The last membership that anybody held committed. */
    private ObservedLog.Configuration committed;

    /** The chain of the committed log there: a log with another one cannot win any more. */
    private long committedChain;

    /**
     * @param first who the group begins with
     */
    LiveMemberships(List<ObservedRaftNode> nodes, Members first, CoverageCounts counts) {
        this.nodes = nodes;
        this.counts = counts;
        committed = new ObservedLog.Configuration(0, first);
    }

    /** A log holds another membership than before. */
    void changed(ObservedRaftNode seen, EngineStatus now) {
        committed(seen.log, now.commitIndex());
        // A deposed leader may yet change the membership in a log that cannot win any more.
        boolean isLive = !liveIn(seen.log).isEmpty();
        if (isLive && seen.log.lastConfigurationIndex() >= committed.index()) {
            requireIntersections(seen.log.members());
        }
        boolean isByLeader =
                now.role() == EngineStatus.Role.LEADER
                        && seen.log.lastConfigurationTerm() == now.round();
        InvariantViolation.require(
                !isByLeader || seen.log.configurationsBehind(now.commitIndex()) <= 1,
                "%s changes the membership again before the last change is committed",
                seen.id);
    }

    /** A log is committed up to an index, and with it maybe a membership. */
    void committed(ObservedLog log, long commitIndex) {
        ObservedLog.Configuration now = log.configurationAt(commitIndex);
        // One that waits to be added knows of nobody, even where it holds a snapshot of the state.
        boolean isKnown = now.members().isEmpty() || now.members().equals(committed.members());
        if (isKnown || now.index() <= committed.index()) return;
        counts.hit(RequiredQuorums.change(committed.members(), now.members()));
        committed = now;
        committedChain = log.chainAt(now.index());
    }

    /** The last membership that is committed; nobody, if the first one was never changed. */
    @Override
    public Members committedMembers() {
        return committed.members();
    }

    @Override
    public List<Members> liveMemberships() {
        List<Members> all = new ArrayList<>();
        for (ObservedRaftNode each : nodes) {
            for (ObservedLog.Configuration known : liveIn(each.log)) {
                Members members = known.members();
                if (members.isEmpty()) continue;
                all.add(members);
                if (members.isChanging()) all.add(members.joint());
            }
        }
        return all;
    }

    /**
     * Any two quorums of memberships that may count at once have a node in common, or there can be
     * two leaders. Looked at when a membership is new: by trying all ways to part the voters.
     */
    private void requireIntersections(Members added) {
        for (Members other : distinct()) {
            if (!intersecting.add(new Pair(added, other))) continue;
            Quorums quorums = Quorums.of(added);
            Quorums others = Quorums.of(other);
            List<NodeId> voters = voters(added, other);
            for (int half = 0; half < 1 << voters.size(); half++) {
                Set<NodeId> one = new TreeSet<>();
                Set<NodeId> rest = new TreeSet<>();
                for (int i = 0; i < voters.size(); i++) {
                    ((half >> i & 1) == 1 ? one : rest).add(voters.get(i));
                }
                InvariantViolation.require(
                        !quorums.isQuorum(Purpose.ELECT, one)
                                || !others.isQuorum(Purpose.ELECT, rest),
                        "%s of %s and %s of %s can both decide",
                        one,
                        added,
                        rest,
                        other);
            }
        }
    }

    private List<ObservedLog.Configuration> liveIn(ObservedLog log) {
        return log.agrees(committed.index(), committedChain)
                ? log.configurationsFrom(committed.index())
                : List.of();
    }

    private List<Members> distinct() {
        List<Members> distinct = new ArrayList<>();
        for (ObservedRaftNode each : nodes) {
            for (ObservedLog.Configuration known : liveIn(each.log)) {
                Members members = known.members();
                if (!members.isEmpty() && !distinct.contains(members)) distinct.add(members);
            }
        }
        return distinct;
    }

    private static List<NodeId> voters(Members one, Members other) {
        Set<NodeId> voters = new TreeSet<>(one.voters());
        if (one.isJoint()) voters.addAll(one.nextVoters());
        voters.addAll(other.voters());
        if (other.isJoint()) voters.addAll(other.nextVoters());
        return List.copyOf(voters);
    }
}
