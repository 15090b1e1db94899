package io.quorate.boot.recovery;

import io.quorate.boot.exit.StartupException;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.ForcedMembership;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.standby.PromotionState;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The memberships in which a sole survivor is alone, and the journal records that set them. */
final class SurvivorMembership {

    private SurvivorMembership() {}

    /** The new membership of each placed group that the node holds, by the id of its log. */
    static Map<GroupId, Members> placedMemberships(Directory directory, NodeId self, long epoch) {
        Map<GroupId, Members> memberships = new TreeMap<>();
        for (var entry : directory.replicaSets().entrySet()) {
            Optional<ReplicaSet> left = entry.getValue().promoted(Set.of(self));
            if (left.isEmpty()) continue;
            GroupId log = entry.getKey().logOf(left.get().replicas().first());
            memberships.put(log, entry.getValue().membersAfterPromotion(left.get(), epoch));
        }
        return memberships;
    }

    /**
     * The journal records that make this node the only member of each group. Groups in which it
     * already is the only member are skipped.
     *
     * @param placed the new memberships of placed groups, by the ids of their logs
     * @param before what group 1 commits right before the new membership
     * @param commands what group 1 commits right after the new membership
     */
    static List<GroupAppend> records(
            List<GroupLog> logs,
            Members soleMember,
            Map<GroupId, Members> placed,
            List<Bytes> before,
            List<Bytes> commands) {
        List<GroupAppend> appends = new ArrayList<>();
        for (GroupLog log : logs) {
            Members now = log.newestMembers();
            Members alone =
                    placed.containsKey(log.group())
                            ? placed.get(log.group())
                            : aloneIn(now, soleMember);
            NodeId own = alone.ids().first();
            if (!log.hasHole() && now.ids().equals(alone.ids()) && now.epoch() >= alone.epoch())
                continue;
            long next = log.last().index() + 1;
            List<Bytes> preceding = log.group().isFirst() ? before : List.of();
            List<Bytes> following = log.group().isFirst() ? commands : List.of();
            var records =
                    new ArrayList<>(
                            ForcedMembership.records(
                                    own,
                                    log.engine(),
                                    log.found(),
                                    alone,
                                    next,
                                    preceding,
                                    following));
            if (log.hasHole()) records.add(new JournalRecord.Repaired());
            appends.add(new GroupAppend(log.group(), records));
        }
        return appends;
    }

    /** A placed group knows this node's replica by an id of its own. */
    private static Members aloneIn(Members group, Members soleMember) {
        NodeId self = soleMember.ids().first();
        NodeId own = group.idOn(self);
        return own.equals(self)
                ? soleMember
                : group.towards(onlyVoter(own, group)).settled().inEpoch(soleMember.epoch());
    }

    /**
     * The new membership of every group, in which this node is the only member.
     *
     * @param first the log of group 1
     * @param stateEpoch the epoch (count of restores and failovers) in group 1's state. After a
     *     restore, it may be higher than the epoch in the log
     * @param promotion this node's record of a standby site's promotion. Some groups may have begun
     *     that promotion already
     */
    static Members soleMember(
            NodeId self, GroupLog first, long stateEpoch, PromotionState promotion)
            throws StartupException {
        Members members = first.newestMembers();
        if (members.find(self).isEmpty()) {
            throw new StartupException(self + " is not one of the members " + members.ids());
        }

        long promoted = isFenced(self, promotion) ? 0 : promotion.epoch();
        long next = 1 + Math.max(Math.max(stateEpoch, members.epoch()), promoted);
        TargetMembership soleMember = onlyVoter(self, members);
        if (first.hasHole() && promoted <= members.epoch())
            return members.towards(soleMember).settled().inEpoch(next);
        if (promoted > members.epoch()) return members.promoted(List.of(self), next);
        Members alone = members.towards(soleMember).settled();
        return members.ids().size() == 1 ? alone : alone.inEpoch(next);
    }

    private static TargetMembership onlyVoter(NodeId id, Members members) {
        var voter = new TreeMap<>(Map.of(id, members.find(id).orElseThrow().address()));
        return new TargetMembership(voter, new TreeMap<>());
    }

    /**
     * Whether a standby site was promoted to primary without this node. If so, a sole-survivor
     * recovery of this node must not lock out the promoted members, nor choose a higher epoch than
     * theirs.
     */
    static boolean isFenced(NodeId self, PromotionState promotion) {
        return promotion.plan().filter(plan -> !plan.includes(self)).isPresent();
    }
}
