package io.quorate.simulation;

import io.quorate.boot.recovery.SoleSurvivorRecords;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.simulation.client.ClientLink;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.SimulatedRing;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The ending in which all disks but one are lost. The operator chooses the survivor by the stats
 * that the manual names, and makes it the only member. It must keep what its stats promised, and
 * serve every keyspace.
 */
public final class SoleSurvivorPhase {

    private static final long RETRY_NANOS = 200_000_000;

    /** What the manual compares. */
    private static final Comparator<EngineStatus> STATS =
            Comparator.comparingLong(EngineStatus::lastTerm)
                    .thenComparingLong(EngineStatus::lastIndex);

    /** More than a run can give, also to writes that no disk has kept. */
    private static final long LOST_REVISIONS_MAX = 1_000_000;

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final World world;
    private final ProgressWaiter waiter;
    private final SplittableRandom random;

    /** The entries that the survivor has applied alone. */
    private final Map<GroupId, NavigableMap<Long, Entry>> applied = new TreeMap<>();

    private final RetryTimer retries;

    SoleSurvivorPhase(SimulatedGroups groups, SimulatedCluster cluster) {
        this.groups = groups;
        this.cluster = cluster;
        world = groups.first().world();
        retries = new RetryTimer(world, RETRY_NANOS);
        waiter = new ProgressWaiter(groups.first(), cluster);
        random = world.randomness().of("survival");
    }

    void run() {
        cluster.hosts().forEach(SimulatedHost::turnOff);
        for (SimulatedGroup group : groups.all())
            waiter.until("callers whose calls end", group::areCallersIdle);
        cluster.clients().forEach(client -> client.links().forEach(ClientLink::cut));
        cluster.hosts().forEach(SimulatedHost::heal);
        SimulatedGroup compared = groups.all().get(random.nextInt(groups.all().size()));
        cluster.shuffled(random).stream()
                .filter(this::canSurvive)
                .max(
                        Comparator.comparing(
                                host -> status(host, compared).orElse(null),
                                Comparator.nullsFirst(STATS)))
                .ifPresent(this::goOnWith);
    }

    private static Optional<EngineStatus> status(SimulatedHost host, SimulatedGroup group) {
        return host.replica(group.id()).map(replica -> replica.engine().status());
    }

    /** The command refuses a corrupt journal, an empty one, and that of a removed node. */
    private boolean canSurvive(SimulatedHost host) {
        return !host.isLost()
                && status(host, groups.first())
                        .filter(its ->
                                its.lastIndex() > 0 && its.members().find(host.id()).isPresent())
                        .isPresent()
                && world.history().applied() > 0
                && !groups.first().memberships().isCommittedAsRemoved(host.id())
                && !hasAcceptedItsRemoval(host);
    }

    /** The command keeps the whole log. Under Paxos, the status shows only chosen memberships. */
    private static boolean hasAcceptedItsRemoval(SimulatedHost host) {
        return host.replica(GroupId.FIRST).orElseThrow().recovered().tail().stream()
                .filter(entry -> entry.kind() == Entry.Kind.MEMBERSHIP)
                .anyMatch(entry -> Members.of(entry).removed().contains(host.id()));
    }

    private void goOnWith(SimulatedHost survivor) {
        world.event("survives", survivor.index(), 0, "alone");
        world.hit(Situation.SOLE_SURVIVOR);
        List<Runnable> checks = new ArrayList<>();
        for (SimulatedGroup group : groups.all()) {
            status(survivor, group).ifPresent(shown -> checks.add(promise(survivor, group, shown)));
        }
        EngineStatus first = status(survivor, groups.first()).orElseThrow();
        for (SimulatedHost host : cluster.hosts()) {
            if (host != survivor) host.loseDisk();
        }
        survivor.survive(this);
        makeSoleMember(survivor);
        requireWrite(survivor, groups.first());
        Directory directory = survivor.replica(GroupId.FIRST).orElseThrow().state().directory();
        waiter.until(
                "a stored directory",
                () -> survivor.storage().roster().version() >= directory.version());
        // The manual says so for a keyspace that the survivor has only now heard of.
        if (groups.all().size() > 1) makeSoleMember(survivor);
        for (SimulatedGroup group : groups.all()) requireWrite(survivor, group);
        checks.forEach(Runnable::run);
        for (SimulatedGroup group : groups.all()) requireRights(survivor, group);
        for (SimulatedRing ring : groups.liveRings()) requireService(survivor, ring);
        if (groups.haveTxns()) requireEndOfTxns(survivor);
        if (first.members().ids().size() > 1)
            new ReturningClients(waiter, List.of(survivor)).verify(cut(first));
    }

    /**
     * The last entry of the old history that the survivor has. If its log may end in entries that
     * the others have replaced, that is unknown, and the whole history counts as kept.
     */
    private long cut(EngineStatus shown) {
        CommittedHistory history = world.history();
        boolean isPrefix =
                shown.commitIndex() == shown.lastIndex()
                        || (world.invariants().kind() == EngineKind.RAFT
                                && history.commands()
                                        .containsKey(
                                                new LogId(shown.lastTerm(), shown.lastIndex())));
        return isPrefix ? Math.min(shown.lastIndex(), history.applied()) : history.applied();
    }

    /** It may have lost any vote or decision. No lock stays for that. */
    private void requireEndOfTxns(SimulatedHost survivor) {
        waiter.until(
                "a sole survivor without open transactions",
                () ->
                        groups.all().stream()
                                .flatMap(group -> survivor.replica(group.id()).stream())
                                .allMatch(its -> its.state().txns().isIdle()));
        world.hit(Situation.SOLE_SURVIVOR_ENDED_TXNS);
    }

    /** The check that the survivor has kept of a group what it shows now. */
    private Runnable promise(SimulatedHost survivor, SimulatedGroup group, EngineStatus shown) {
        // A member that has dropped a deleted keyspace has no stats to compare.
        boolean isNewest =
                !group.hasEnded()
                        && cluster.hosts().stream().noneMatch(SimulatedHost::isLost)
                        && cluster.hosts().stream()
                                .flatMap(host -> status(host, group).stream())
                                .allMatch(other -> STATS.compare(shown, other) >= 0);
        if (isNewest) world.hit(Situation.SOLE_SURVIVOR_HAD_ALL);
        CommittedHistory history = group.world().history();
        long from = survivor.replica(group.id()).orElseThrow().state().applied().index();
        long to = isNewest ? history.applied() : shown.commitIndex();
        long seen =
                cluster.hosts().stream()
                        .flatMap(host -> host.replica(group.id()).stream())
                        .mapToLong(its -> its.state().revision())
                        .max()
                        .orElse(0);
        boolean wasAlone =
                status(survivor, groups.first()).orElseThrow().members().ids().size() == 1;
        return () -> {
            if (survivor.replica(group.id()).isEmpty()) return;
            long revision = survivor.replica(group.id()).orElseThrow().state().revision();
            InvariantViolation.require(
                    wasAlone || revision > seen + LOST_REVISIONS_MAX,
                    "%s is at revision %d of %s, and the lost members gave %d",
                    survivor.id(),
                    revision,
                    group.id(),
                    seen);
            NavigableMap<Long, Entry> its = applied.get(group.id());
            Entry next = entryAfterLog(its, shown);
            InvariantViolation.require(
                    next != null && (isAlone(next) || shown.members().ids().size() == 1),
                    "the log of %s does not end where it showed: %s",
                    survivor.id(),
                    shown);
            for (LogId command : history.commands().keySet()) {
                if (command.index() <= from || command.index() > to) continue;
                Entry entry = its.get(command.index());
                InvariantViolation.require(
                        entry != null
                                && entry.id().equals(command)
                                && entry.kind() == Entry.Kind.COMMAND,
                        "%s loses %s of %s, and showed %s",
                        survivor.id(),
                        command,
                        group.id(),
                        shown);
            }
        };
    }

    /**
     * Under Paxos, a log may go on after its last index with values of older ballots. Those are
     * kept, and applied as no-ops.
     */
    private static Entry entryAfterLog(NavigableMap<Long, Entry> applied, EngineStatus shown) {
        long lastSlot = shown.commitIndex() + shown.openSlots().accepted();
        long index = shown.lastIndex() + 1;
        while (index <= lastSlot
                && applied.containsKey(index)
                && applied.get(index).kind() == Entry.Kind.NO_OP) index++;
        return applied.get(index);
    }

    private static boolean isAlone(Entry entry) {
        return entry.kind() == Entry.Kind.MEMBERSHIP && Members.of(entry).ids().size() == 1;
    }

    /** The survivor's engine asks for something. */
    public void effect(GroupId group, Effect effect) {
        if (!(effect instanceof Effect.Apply apply)) return;
        for (Entry entry : apply.entries())
            applied.computeIfAbsent(group, _ -> new TreeMap<>()).put(entry.index(), entry);
    }

    /** A start that never listens finds what the command finds. */
    private void makeSoleMember(SimulatedHost survivor) {
        survivor.turnOff();
        survivor.start();
        var records = new SoleSurvivorRecords();
        for (SimulatedGroup group : groups.all()) {
            survivor.replica(group.id())
                    .ifPresent(its ->
                            records.add(
                                    group.id(),
                                    group.world().invariants().kind(),
                                    its.recovered()));
        }
        long epoch = survivor.replica(GroupId.FIRST).orElseThrow().state().epoch();
        records.write(survivor.id(), epoch, survivor.process().orElseThrow().journal().files());
        survivor.losePower("power lost after the command");
        survivor.start();
    }

    private void requireWrite(SimulatedHost survivor, SimulatedGroup group) {
        var isDone = new AtomicBoolean();
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("probe"), Bytes.EMPTY);
        waiter.until(
                "a sole survivor that writes in " + group.id(),
                () -> {
                    if (retries.tryAcquire())
                        survivor.propose(group.id(), put, () -> isDone.set(true));
                    return isDone.get() || survivor.replica(group.id()).isEmpty();
                });
    }

    /** Also if the group had a copy of changes that the survivor's group 1 has lost. */
    private void requireRights(SimulatedHost survivor, SimulatedGroup group) {
        KeyValueMachine first = survivor.replica(GroupId.FIRST).orElseThrow().state();
        waiter.until(
                "a sole survivor with the rights of group 1 in " + group.id(),
                () ->
                        first.accounts().version() == 0
                                || survivor.replica(group.id()).stream()
                                        .allMatch(its ->
                                                its.state().accounts().version()
                                                        == first.accounts().version()));
    }

    /** A replica that serves gives up the others by itself. Any other node needs the operator. */
    private void requireService(SimulatedHost survivor, SimulatedRing ring) {
        Supplier<Optional<Ring>> now =
                () -> survivor.storage().roster().find(ring.id()).flatMap(KeyspaceLocation::ring);
        boolean isComplete = ring.node(survivor).serves();
        waiter.until(
                "a sole survivor that holds ring " + ring.id() + " alone",
                () -> {
                    if (!isComplete && retries.tryAcquire())
                        now.get().ifPresent(its -> ring.giveUp(survivor, its, _ -> true));
                    return now.get()
                            .map(its -> its.matchesVoters(List.of(survivor.id())))
                            .orElse(true);
                });
        if (now.get().isEmpty()) return;
        BooleanSupplier isDone = ring.probe(cluster, List.of(survivor), 1, () -> true);
        waiter.until(
                "a sole survivor that serves ring " + ring.id(),
                () -> isDone.getAsBoolean() || now.get().isEmpty());
        world.hit(Situation.SOLE_SURVIVOR_SERVED_A_RING);
    }
}
