package io.quorate.deploy.chaos;

import io.quorate.deploy.chaos.Timeline.FaultSpan;
import io.quorate.deploy.chaos.Timeline.Role;
import io.quorate.deploy.harness.LoadThrottle;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Injects faults into a target, one after the other. A fault that leaves a majority alone lasts at
 * least until that has taken writes; after each, all members are ready and writes go on. Used by
 * one thread.
 */
final class Nemesis {

    private static final int WRITES_BETWEEN = 100;
    private static final int QUORUM_OPERATIONS_BETWEEN = 10;

    /** On a busy machine the clients write almost as fast as a new JVM applies. */
    private static final Duration UNDER_FULL_LOAD = Duration.ofSeconds(2);

    private final ChaosTarget target;
    private final Timeline timeline;
    private final LongSupplier quorumOperations;

    /**
     * @param quorumOperations how many the clients of the quorum keyspace have made
     */
    Nemesis(ChaosTarget target, Timeline timeline, LongSupplier quorumOperations) {
        this.quorumOperations = quorumOperations;
        this.target = target;
        this.timeline = timeline;
    }

    /** Injects a fault, heals it, and waits until the cluster is as before. */
    void inflict(Fault fault) {
        switch (fault) {
            case Fault.One(FaultType type, Victim victim, var duration) -> {
                holdThenHeal(duration, List.of(inject(type, victim)));
            }
            case Fault.Two(
                            FaultType first,
                            FaultType second,
                            Victim.Follower other,
                            var duration) -> {
                ChaosMember leader = leader();
                ActiveFault one = inject(first, leader, Role.LEADER);
                ActiveFault two = inject(second, pick(other, leader), Role.FOLLOWER);
                Polling.sleep(duration);
                two.heal();
                one.heal();
            }
            case Fault.All(FaultType type, var duration) -> {
                ChaosMember leader = leader();
                List<ActiveFault> active = new ArrayList<>();
                active.add(inject(type, leader, Role.LEADER));
                for (ChaosMember other : followersOf(leader)) {
                    active.add(inject(type, other, Role.FOLLOWER));
                }
                Polling.sleep(duration);
                active.forEach(ActiveFault::heal);
            }
            case Fault.OneWay(boolean isFromLeader, Victim.Follower victim, var duration) -> {
                ChaosMember leader = leader();
                ChaosMember follower = pick(victim, leader);
                ChaosMember receiver = isFromLeader ? follower : leader;
                ChaosMember sender = isFromLeader ? leader : follower;
                holdThenHeal(duration, List.of(dropPackets(receiver, leader, List.of(sender))));
            }
            case Fault.Halves(boolean leads, Victim.Follower first, var duration) -> {
                ChaosMember leader = leader();
                List<ChaosMember> minority = minority(leader, leads, first);
                List<ChaosMember> majority = new ArrayList<>(target.members());
                majority.removeAll(minority);
                List<ActiveFault> active = new ArrayList<>();
                for (ChaosMember member : minority)
                    active.add(dropPackets(member, leader, majority));
                for (ChaosMember member : majority)
                    active.add(dropPackets(member, leader, minority));
                holdThenHeal(duration, active);
            }
            case Fault.RollingRestart _ -> {
                for (ChaosMember member : target.members()) {
                    Role role = member.equals(leader()) ? Role.LEADER : Role.FOLLOWER;
                    inject(FaultType.STOP, member, role).heal();
                    awaitReady(member);
                }
            }
        }
        awaitRecovery();
    }

    /** The majority that was left alone takes writes before the fault is healed. */
    private void holdThenHeal(Duration duration, List<ActiveFault> active) {
        Polling.sleep(duration);
        awaitWrites();
        active.forEach(ActiveFault::heal);
    }

    /** Waits until all members are there and ready, and both kinds of keyspaces serve. */
    void awaitRecovery() {
        target.members().forEach(this::awaitReady);
        long enough = quorumOperations.getAsLong() + QUORUM_OPERATIONS_BETWEEN;
        awaitWrites();
        Polling.await("the quorum clients go on", () -> quorumOperations.getAsLong() >= enough);
    }

    /** A member that has started catches up under the full load, unless that takes long. */
    private void awaitReady(ChaosMember member) {
        if (member.http().isReady()) return;
        LoadThrottle.during(() -> awaitPage(member, "/livez"));
        if (Polling.within(UNDER_FULL_LOAD, member.http()::isReady)) return;
        LoadThrottle.during(() -> awaitPage(member, "/readyz"));
    }

    private static void awaitPage(ChaosMember member, String path) {
        Polling.await(
                member.id() + " answers " + path,
                () -> {
                    if (member.http().page(path).isPresent()) return true;
                    if (member.isAlive()) return false;
                    throw new AssertionError(member.id() + " has ended by itself");
                });
    }

    private void awaitWrites() {
        long before = timeline.acknowledgedSoFar();
        Polling.await(
                WRITES_BETWEEN + " writes are acknowledged",
                () -> timeline.acknowledgedSoFar() >= before + WRITES_BETWEEN);
    }

    private List<ChaosMember> followersOf(ChaosMember leader) {
        return target.members().stream().filter(member -> !member.equals(leader)).toList();
    }

    private ChaosMember pick(Victim.Follower victim, ChaosMember leader) {
        List<ChaosMember> others = followersOf(leader);
        return others.get(victim.draw() % others.size());
    }

    /** Less than half of the members, with the leader or without. */
    private List<ChaosMember> minority(ChaosMember leader, boolean leads, Victim.Follower first) {
        List<ChaosMember> inOrder = new ArrayList<>(followersOf(leader));
        Collections.rotate(inOrder, -first.draw() % inOrder.size());
        if (leads) inOrder.addFirst(leader);
        return inOrder.subList(0, target.members().size() / 2);
    }

    private ChaosMember leader() {
        List<ChaosMember> found = new ArrayList<>();
        Polling.await("a member leads", () -> findLeader().map(found::add).isPresent());
        return found.getFirst();
    }

    private Optional<ChaosMember> findLeader() {
        return target.members().stream().filter(member -> member.http().leads()).findFirst();
    }

    private ActiveFault inject(FaultType type, Victim victim) {
        return switch (victim) {
            case Victim.Leader _ -> inject(type, leader(), Role.LEADER);
            case Victim.Follower follower -> inject(type, pick(follower, leader()), Role.FOLLOWER);
        };
    }

    private ActiveFault inject(FaultType type, ChaosMember member, Role role) {
        long fromNanos = timeline.now();
        member.inject(type);
        if (type == FaultType.FULL) DiskFiller.fill(target.addresses(), member);
        return new ActiveFault(member, type, role, fromNanos, () -> member.heal(type), timeline);
    }

    private ActiveFault dropPackets(ChaosMember member, ChaosMember leader, List<ChaosMember> to) {
        long fromNanos = timeline.now();
        to.forEach(member::dropPacketsFrom);
        Role role = member.equals(leader) ? Role.LEADER : Role.FOLLOWER;
        Runnable undo = () -> to.forEach(member::acceptPacketsFrom);
        return new ActiveFault(member, FaultType.DEAF, role, fromNanos, undo, timeline);
    }

    /** An injected fault that is not healed yet. */
    private record ActiveFault(
            ChaosMember member,
            FaultType type,
            Role role,
            long fromNanos,
            Runnable undo,
            Timeline timeline) {

        void heal() {
            if (type == FaultType.KILL || type == FaultType.STOP) LoadThrottle.during(undo);
            else undo.run();
            timeline.record(new FaultSpan(member.id(), type, role, fromNanos, timeline.now()));
        }
    }
}
