package io.quorate.simulation.fault;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.TargetMembership;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster's operator: sets nodes up and adds them, removes members and turns them off or
 * forgets to, replaces those that are lost, promotes learners, and transfers leadership, all at
 * random times.
 */
public final class MembershipOperator {

    /** More members than this are not wanted. */
    private static final int MEMBERS_WANTED_MAX = 7;

    private static final long RETIREMENT_MEAN_NANOS = 300_000_000;
    private static final long ALARM_CHECK_NANOS = 20_000_000;

    private final World world;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;

    public MembershipOperator(
            World world, SimulatedCluster cluster, FaultHealer healer, SplittableRandom random) {
        this.world = world;
        this.cluster = cluster;
        this.healer = healer;
        this.random = random;
    }

    /** An alarm lasts only until the state is replaced, so chance alone seldom asks during one. */
    void changeMembersInTheNextAlarm() {
        boolean isAlarmed =
                cluster.leader()
                        .flatMap(leader -> leader.replica(world.group()))
                        .filter(replica -> !replica.verdictCheck().alarmed().isEmpty())
                        .isPresent();
        if (isAlarmed) changeMembers();
        else healer.after(ALARM_CHECK_NANOS, this::changeMembersInTheNextAlarm);
    }

    /** Asks whoever leads for some change. */
    void changeMembers() {
        Optional<SimulatedHost> leader = cluster.leader();
        if (leader.isEmpty() || !leader.get().isUp() || leader.get().isPaused()) return;
        SimulatedReplica replica = leader.get().replica(world.group()).orElseThrow();
        Members members = replica.status().engine().members();
        TargetMembership now = members.target();
        SortedSet<NodeId> alarmed = replica.verdictCheck().alarmed();
        if (!world.swarm().hasGroups() && isAlarmed(now, alarmed) && random.nextInt(4) > 0) {
            MembershipChange rash = removalOfHealthy(now, alarmed);
            if (rash.from(members)
                    instanceof MembershipChange.Result.Valid(TargetMembership target)) {
                ask(leader.get(), rash, target, alarmed);
            }
            return;
        }
        Optional<MembershipChange> change = change(members);
        if (change.isEmpty()) return;
        switch (change.get().from(members)) {
            case MembershipChange.Result.Valid(TargetMembership target)
                    when cluster.survives(now, target) ->
                    ask(leader.get(), change.get(), target, Set.of());
            case MembershipChange.Result.Valid _ -> {}
            case MembershipChange.Result.Invalid _ ->
                    ask(leader.get(), change.get(), members.target(), Set.of());
        }
    }

    /**
     * Asks the leader for a switchover without the checks that an operator's request has to pass.
     */
    void switchOver(SimulatedHost leader, SortedSet<NodeId> voters) {
        Members members = leader.replica(world.group()).orElseThrow().status().engine().members();
        var change = new MembershipChange.Switchover(voters, members.switchovers() + 1);
        if (change.from(members) instanceof MembershipChange.Result.Valid(TargetMembership target)
                && cluster.survives(members.target(), target))
            ask(leader, change, target, Set.of());
    }

    /** Asks whoever leads to remove some members. */
    public void remove(SortedSet<NodeId> ids) {
        var removal = new MembershipChange.Remove(ids);
        Members members = world.invariants().memberships().committedMembers();
        if (removal.from(members) instanceof MembershipChange.Result.Valid(TargetMembership target))
            cluster.leader().ifPresent(leader -> ask(leader, removal, target, Set.of()));
    }

    /**
     * Asks for a change.
     *
     * @param alarmed members of whom too many stay, unless their states are replaced before
     */
    private void ask(
            SimulatedHost leader,
            MembershipChange change,
            TargetMembership target,
            Set<NodeId> alarmed) {
        world.hit(Situation.CHANGE_ASKED_FOR);
        long fingerprint = change.getClass().getSimpleName().hashCode();
        world.event("asks", leader.index(), fingerprint, change);
        cluster.faultBudget().onRequested(change);
        PendingMembershipChanges.Open open = cluster.changes().asked(target, leader);
        leader.ask(
                world.group(),
                new ReplicaInput.Change(change, new Asked(leader, change, open, alarmed)));
    }

    private Optional<MembershipChange> change(Members members) {
        TargetMembership now = members.target();
        List<NodeId> lost = lost(now);
        if (!lost.isEmpty() && random.nextInt(3) > 0) return withoutLost(members, any(lost));
        if (mayChangeWriteQuorum(members) && random.nextInt(3) == 0)
            return Optional.of(new MembershipChange.WriteQuorum(random.nextInt(4)));
        boolean isOneBad = now.ids().stream().anyMatch(this::isCorrupt);
        return switch (random.nextInt(isOneBad ? 4 : 9)) {
            case 0, 1, 2 -> addition(members);
            case 3 -> promotion(now);
            case 4, 5 -> replacement(members, any(now.ids()));
            case 6 -> move(any(now.ids()));
            default -> removal(now);
        };
    }

    private boolean mayChangeWriteQuorum(Members members) {
        return world.invariants().kind() == EngineKind.PAXOS
                && !members.isChanging()
                && members.voters().size() > 3;
    }

    private List<NodeId> lost(TargetMembership now) {
        return now.ids().stream().filter(id -> cluster.host(id).isLost()).toList();
    }

    /** Whether voters have bad states, and all that is lost is known to be for that. */
    private boolean isAlarmed(TargetMembership now, Set<NodeId> alarmed) {
        List<NodeId> lost = lost(now);
        return !Collections.disjoint(now.voters().keySet(), lost)
                && lost.stream().allMatch(id -> isCorrupt(id) && alarmed.contains(id));
    }

    /** Somebody who has not heard of the alarm: as many sound voters go as bad ones stay. */
    private MembershipChange removalOfHealthy(TargetMembership now, Set<NodeId> alarmed) {
        List<NodeId> sound = new ArrayList<>(now.voters().keySet());
        sound.removeAll(alarmed);
        int bad = now.voters().size() - sound.size();
        var removed = new TreeSet<NodeId>();
        while (sound.size() > bad) removed.add(sound.remove(random.nextInt(sound.size())));
        return new MembershipChange.Remove(removed);
    }

    /** Whoever tends a cluster in which a state is bad and not yet known to be removes no other. */
    private boolean isCorrupt(NodeId id) {
        return cluster.host(id).storage().isCorrupt();
    }

    private Optional<MembershipChange> withoutLost(Members members, NodeId lost) {
        Optional<MembershipChange> replacement = replacement(members, lost);
        if (replacement.isPresent() && random.nextInt(4) > 0) {
            world.hit(Situation.LOST_NODE_REPLACED);
            return replacement;
        }
        return Optional.of(new MembershipChange.Remove(new TreeSet<>(List.of(lost))));
    }

    private Optional<MembershipChange> addition(Members members) {
        if (members.target().ids().size() >= MEMBERS_WANTED_MAX) return Optional.empty();
        var added = new TreeMap<NodeId, String>();
        for (int i = 1 + random.nextInt(2); i > 0; i--) {
            newcomer(members, added.keySet()).ifPresent(host -> added.put(host.id(), ""));
        }
        if (added.isEmpty()) return Optional.empty();
        return Optional.of(
                random.nextInt(3) == 0
                        ? new MembershipChange.AddLearners(added)
                        : new MembershipChange.AddVoters(added));
    }

    /** A node that is no member and never was one; one is set up if none waits. */
    private Optional<SimulatedHost> newcomer(Members members, Collection<NodeId> taken) {
        for (SimulatedHost host : cluster.hosts()) {
            boolean isNew = members.find(host.id()).isEmpty() && !members.isRemoved(host.id());
            boolean mayJoin = host.firstMembers().isEmpty() && !host.isLost();
            if (isNew && mayJoin && !taken.contains(host.id())) return Optional.of(host);
        }
        return cluster.setUp();
    }

    private Optional<MembershipChange> promotion(TargetMembership now) {
        if (now.learners().isEmpty()) return Optional.empty();
        var promoted = new TreeSet<>(List.of(any(now.learners().keySet())));
        return Optional.of(new MembershipChange.Promote(promoted));
    }

    /** Hosts are found by their ids here, so the address may be any. */
    private Optional<MembershipChange> move(NodeId id) {
        String address = "host" + random.nextInt(1_000) + ":7201";
        return Optional.of(new MembershipChange.Readdress(new TreeMap<>(Map.of(id, address))));
    }

    private Optional<MembershipChange> replacement(Members members, NodeId old) {
        return newcomer(members, List.of())
                .map(host -> new MembershipChange.Replace(old, host.id(), ""));
    }

    private Optional<MembershipChange> removal(TargetMembership now) {
        var removed = new TreeSet<>(List.of(any(now.ids())));
        if (now.ids().size() > 3 && random.nextInt(4) == 0) removed.add(any(now.ids()));
        return now.voters().size() <= removed.size()
                ? Optional.empty()
                : Optional.of(new MembershipChange.Remove(removed));
    }

    private <T> T any(Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    /** Has the leader hand over, to some voter or to whom it likes. */
    void transferLeadership() {
        Optional<SimulatedHost> leader = cluster.leader();
        if (leader.isEmpty() || !leader.get().isUp() || leader.get().isPaused()) return;
        Members members =
                leader.get().replica(world.group()).orElseThrow().status().engine().members();
        Optional<NodeId> to =
                random.nextBoolean() ? Optional.empty() : Optional.of(any(members.ids()));
        world.hit(Situation.HAND_OVER_ASKED_FOR);
        world.event("hands over", leader.get().index(), to.hashCode(), to);
        leader.get()
                .ask(world.group(), new ReplicaInput.Transfer(to, new HandedOver(leader.get())));
    }

    /** Waits for a change of the membership. */
    private final class Asked implements ChangeCallback {

        private final SimulatedHost asked;
        private final MembershipChange change;
        private final PendingMembershipChanges.Open open;
        private final Set<NodeId> alarmed;
        private final long chosenBefore = world.history().committed();

        Asked(
                SimulatedHost asked,
                MembershipChange change,
                PendingMembershipChanges.Open open,
                Set<NodeId> alarmed) {
            this.asked = asked;
            this.change = change;
            this.open = open;
            this.alarmed = alarmed;
        }

        @Override
        public void done(ReplicaPosition standing, Optional<NodeId> leader) {
            asked.crashPoint();
            InvariantViolation.require(
                    alarmed.stream().noneMatch(MembershipOperator.this::isCorrupt),
                    "%s leaves too few sound states",
                    change);
            cluster.changes().answered(open);
            world.hit(Situation.CHANGE_TAKEN);
            switch (change) {
                case MembershipChange.Remove(var ids) ->
                        ids.forEach(MembershipOperator.this::turnOff);
                case MembershipChange.Replace replace -> turnOff(replace.old());
                case MembershipChange.AddVoters _,
                        MembershipChange.AddLearners _,
                        MembershipChange.Promote _ -> {}
                case MembershipChange.Switchover _ -> world.hit(Situation.SWITCHOVER_BEGAN);
                case MembershipChange.WriteQuorum(int size) ->
                        WriteQuorumOperator.requireHeld(world, cluster, size, chosenBefore);
                case MembershipChange.Readdress _ -> world.hit(Situation.MEMBER_MOVED);
            }
        }

        @Override
        public void failed(Failure failure) {
            asked.crashPoint();
            cluster.changes().answered(open);
            world.event("not changed", asked.index(), 0, failure);
            switch (failure) {
                case Failure.WouldLoseQuorum _ -> world.hit(Situation.CHANGE_REFUSED_FOR_QUORUM);
                case Failure.WouldLoseHealthyMajority _ ->
                        world.hit(Situation.CHANGE_REFUSED_FOR_SOUNDNESS);
                case Failure.OutcomeUnknown _ -> world.hit(Situation.CHANGE_UNKNOWN);
                case Failure.ChangeFailure _,
                        Failure.NotLeader _,
                        Failure.Overloaded _,
                        Failure.OutOfOrder _,
                        Failure.NoState _,
                        Failure.NotConfirmed _,
                        Failure.FutureRevision _,
                        Failure.Compacted _,
                        Failure.SessionFailure _,
                        Failure.DigestFailure _,
                        Failure.NoSpace _,
                        Failure.DiskStalled _,
                        Failure.VersionTooOld _,
                        Failure.KeyspaceLoading _,
                        Failure.ReservedLease _,
                        Failure.KeyLocked _,
                        Failure.DiskLost _,
                        Failure.Fenced _,
                        Failure.ShuttingDown _ ->
                        world.hit(Situation.CHANGE_REFUSED);
            }
        }
    }

    /** A removed node is turned off some time after, once it is certain that it is removed. */
    private void turnOff(NodeId removed) {
        if (random.nextInt(3) == 0) {
            world.hit(Situation.REMOVED_NODE_STAYS);
            return;
        }
        healer.after(
                Randomness.exponential(random, RETIREMENT_MEAN_NANOS), () -> turnOffNow(removed));
    }

    private void turnOffNow(NodeId removed) {
        if (!cluster.faultBudget().hasLeftAllGroups(removed)) {
            turnOff(removed);
            return;
        }
        world.hit(Situation.NODE_RETIRED);
        cluster.retire(cluster.host(removed));
    }

    /** Waits for a change of the leader. */
    private final class HandedOver implements ChangeCallback {

        private final SimulatedHost asked;

        HandedOver(SimulatedHost asked) {
            this.asked = asked;
        }

        @Override
        public void done(ReplicaPosition standing, Optional<NodeId> leader) {
            asked.crashPoint();
            world.hit(Situation.HAND_OVER_DONE);
        }

        @Override
        public void failed(Failure failure) {
            asked.crashPoint();
            world.event("not handed over", asked.index(), 0, failure);
            world.hit(Situation.HAND_OVER_REFUSED);
        }
    }
}
