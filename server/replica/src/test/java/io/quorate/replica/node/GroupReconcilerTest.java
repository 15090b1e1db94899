package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Caller;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.placement.PlacementStatus;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;

/** The reconciler of n1, one of three members. The test sets each engine's status. */
final class GroupReconcilerTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final Members MEMBERS = Members.withoutAddresses(List.of(N1, N2, N3), List.of());

    private final List<String> asked = new ArrayList<>();
    private final List<Long> followed = new ArrayList<>();
    private final Map<NodeId, String> told = new TreeMap<>();
    private final List<NodeId> unfit = new ArrayList<>();
    private long now;
    private final GroupScheduler scheduler = new GroupScheduler(100, () -> now, _ -> {});
    private GroupReconciler reconciler = reconciler(Directory.EMPTY);
    private final Group first = new Group(GroupId.FIRST, new MemoryStore());

    /** Transfers leadership at once, and applies what it is asked to write. */
    private final class Group implements Engine, GroupReplica {
        private final GroupId id;
        private final KeyValueMachine state;
        private Optional<NodeId> leader = Optional.of(N1);
        private Members members = MEMBERS;

        Group(GroupId id, MemoryStore store) {
            this.id = id;
            state = new KeyValueMachine(store);
            scheduler.register(id, this);
            reconciler.register(id, this, state);
        }

        void apply(Bytes command) {
            state.apply(List.of(Entry.command(1, state.applied().index() + 1, command)));
        }

        @Override
        public void turn(long begun, Queue<ReplicaInput> inputs) {
            for (ReplicaInput next = inputs.poll(); next != null; next = inputs.poll()) {
                if (next instanceof ReplicaInput.Write write) apply(write.command());
                if (next instanceof ReplicaInput.Transfer transfer) {
                    asked.add(id.value() + " to " + transfer.to().orElseThrow());
                    leader = transfer.to();
                }
                if (next instanceof ReplicaInput.Change change) {
                    asked.add(change.change().getClass().getSimpleName());
                    change.refuse(new Failure.WouldLoseQuorum());
                } else if (next instanceof ReplicaInput.Request request)
                    request.refuse(new Failure.OutcomeUnknown("not told"));
            }
        }

        @Override
        public EngineStatus status() {
            var role = leads() ? EngineStatus.Role.LEADER : EngineStatus.Role.FOLLOWER;
            return EngineValues.status(
                    role, 1, leader, 1, 1, new TreeMap<>(Map.of(N2, 1L, N3, 1L)), members);
        }

        @Override
        public EngineView view() {
            return status();
        }

        @Override
        public boolean leads() {
            return leader.map(NodeId::node).equals(Optional.of(N1));
        }

        @Override
        public boolean mayLead(NodeId member) {
            return !unfit.contains(member);
        }

        @Override
        public List<Effect> step(long nowNanos, Input input) {
            throw new AssertionError(input);
        }

        @Override
        public long wakeNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public int requestsInFlight() {
            return 0;
        }

        @Override
        public void refuse(ReplicaInput.Request request) {
            throw new AssertionError(request);
        }
    }

    private GroupReconciler reconciler(Directory stored) {
        return new GroupReconciler(
                N1,
                stored,
                scheduler,
                (directory, _) -> followed.add(directory.version()),
                () -> told,
                new IdleHost());
    }

    private Group create(String name) {
        var keyspace =
                new Command.CreateKeyspace(
                        name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        first.apply(
                CommandCodec.encode(
                        new Command.CreateRoutedKeyspace(
                                keyspace, new Route.InGroup(EngineKind.RAFT, MEMBERS))));
        var store = new MemoryStore();
        InitialState.writeIfAbsent(store, home(name), 0);
        return new Group(home(name).group(), store);
    }

    private KeyspaceLocation home(String name) {
        return first.state.directory().named(name).orElseThrow();
    }

    private void run(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            now += 100_000_000;
            reconciler.reconcile(now);
            scheduler.pass();
        }
    }

    @Test
    void aDirectoryThatGroupOneReplaysIsNotFollowed() {
        create("a");
        reconciler = reconciler(first.state.directory().without(home("a").keyspace().id()));
        reconciler.register(GroupId.FIRST, first, first.state);
        run(1);
        assertEquals(List.of(), followed);
    }

    @Test
    void aGroupLeavesTheDirectoryWhenItsOwnLogHasDeletedItsKeyspace() {
        Group group = create("a");
        run(1);
        assertEquals(List.of(1L), followed);
        delete(group, "a");
        run(1);
        assertEquals(List.of(1L, 2L), followed);
    }

    @Test
    void aDeletedKeyspaceLeavesItsLastRevisionInGroupOne() {
        first.apply(CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST)));
        Group group = create("a");
        group.apply(CommandCodec.encode(new Command.SkipRevisions(1L << 32)));
        delete(group, "a");
        run(1);
        assertEquals(List.of(), reconciler.directory().locations());
        assertTrue(
                first.state.revisionMarks().ofCluster(first.state.revision())
                        > group.state.revision());
    }

    @Test
    void oneRunFreesTheNamesOfAllDeletedKeyspaces() {
        for (int i = 0; i < 30; i++) delete(create("k" + i), "k" + i);
        run(1);
        assertEquals(List.of(), reconciler.directory().locations());
    }

    private void delete(Group group, String name) {
        group.apply(CommandCodec.encode(new Command.DeleteKeyspace(home(name).keyspace().id())));
    }

    @Test
    void aGroupThatReplacesADeletedOneIsBalancedToo() {
        for (NodeId node : MEMBERS.ids())
            scheduler.postAll(new ReplicaInput.PeerConnected(node, 1, 1));
        Group old = create("a");
        run(1);
        delete(old, "a");
        run(1);
        reconciler.unregister(old.id);
        create("b");
        run(1);
        assertEquals(List.of("2 to n2", "3 to n2"), asked);
    }

    @Test
    void theLeaderRecordsTheZonesOfMembersOnceAllCanReadThem() {
        told.putAll(Map.of(N2, "east", new NodeId("stranger"), "west"));
        run(1);
        assertEquals(0, first.state.applied().index());
        first.apply(CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.WITH_GROUPS)));
        run(1);
        assertEquals(new Zones(new TreeMap<>(Map.of(N2, "east"))), reconciler.directory().zones());
        assertEquals(2, first.state.applied().index());
    }

    @Test
    void aGroupTakesTheVersionOfGroupOneWhenNoOlderReleaseIsConnected() {
        Group group = create("a");
        scheduler.postAll(new ReplicaInput.PeerConnected(N1, 1, ClusterVersion.NEWEST));
        run(1);
        assertEquals(ClusterVersion.WITH_GROUPS, group.state.clusterVersion());
        scheduler.postAll(new ReplicaInput.PeerConnected(N3, 1, ClusterVersion.WITH_GROUPS));
        first.apply(CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST)));
        run(1);
        assertEquals(ClusterVersion.WITH_GROUPS, group.state.clusterVersion());
        scheduler.postAll(new ReplicaInput.PeerClosed(N3));
        group.leader = Optional.of(N1);
        run(1);
        assertEquals(ClusterVersion.NEWEST, group.state.clusterVersion());
    }

    @Test
    void aStepThatAGroupRefusesGivesWayToTheNext() {
        create("a");
        var replace = new MembershipChange.Replace(N3, new NodeId("n4"), "");
        TargetMembership target = ((MembershipChange.Result.Valid) replace.from(MEMBERS)).target();
        Members cluster = MEMBERS.towards(target).settled();
        first.state.apply(List.of(cluster.entry(1, first.state.applied().index() + 1)));
        run(1);
        assertEquals(List.of("AddLearners", "Remove", "AddLearners"), asked.subList(0, 3));
    }

    private RemovalGuard removalGuard(OptionalLong stored, List<Long> epochs) {
        return new RemovalGuard(N1, stored, false, 1, scheduler, reconciler, epochs::add);
    }

    @Test
    void aNodeThatARecoveryLeftBehindCannotRemoveASurvivor() {
        first.members = MEMBERS.promoted(List.of(N1, N2), 1);
        List<Long> stored = new ArrayList<>();
        RemovalGuard guard = removalGuard(OptionalLong.empty(), stored);
        guard.reportedBy(N3);
        guard.reportedBy(new NodeId("added-by-n3"));
        assertFalse(guard.isRemoved());
        guard.reportedBy(N2);
        assertEquals(List.of(1L), stored);
    }

    /** The directory names n3 until the loss of its group is recorded, and n3 may still run. */
    @Test
    void noStepOfATransactionGoesToANodeThatARecoveryLeftBehind() {
        var keyspace =
                new Command.CreateKeyspace(
                        "a", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        var route = Route.InGroup.placedOn(EngineKind.RAFT, 2, List.of(N2, N3), List.of());
        first.apply(CommandCodec.encode(new Command.CreateRoutedKeyspace(keyspace, route)));
        var locator = new GroupLocator(N1, reconciler, Map.of(), new IdleHost());
        assertEquals(List.of(N2, N3), locator.nodes(home("a").group()));

        first.members = MEMBERS.promoted(List.of(N1, N2), 1);

        assertEquals(List.of(N2), locator.nodes(home("a").group()));
    }

    @Test
    void aStoredRemovalEndsWhenARecoveryKeepsTheNode() {
        RemovalGuard guard = removalGuard(OptionalLong.of(0), new ArrayList<>());
        guard.run(0);
        assertTrue(guard.isRemoved());
        first.members = MEMBERS.promoted(List.of(N1), 1);
        guard.run(1_000_000_000);
        assertFalse(guard.isRemoved());
    }

    @Test
    void afterAStartAPlacedGroupWaitsABoundedTimeButNotForEventualReads() {
        GroupId everywhere = create("a").id;
        var keyspace =
                new Command.CreateKeyspace(
                        "b", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        var route = Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(N1), List.of());
        first.apply(CommandCodec.encode(new Command.CreateRoutedKeyspace(keyspace, route)));
        GroupId placed = home("b").group();
        run(1);
        first.leader = Optional.empty();
        long period = 1_000_000_000;
        var guard =
                new RemovalGuard(
                        N1, OptionalLong.empty(), true, period, scheduler, reconciler, _ -> {});
        var callback = ReadCallback.of((_, _) -> {}, _ -> {});
        var linearizable = new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, callback);
        var eventual = new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, callback);

        guard.run(0);
        guard.run((RemovalGuard.WAIT_PERIODS - 1) * period);
        assertTrue(guard.whyNot(placed, linearizable).isPresent());
        assertEquals(Optional.empty(), guard.whyNot(placed, eventual));
        assertEquals(Optional.empty(), guard.whyNot(everywhere, linearizable));

        guard.run(RemovalGuard.WAIT_PERIODS * period);
        assertEquals(Optional.empty(), guard.whyNot(placed, linearizable));
    }

    @Test
    void aNewReplicaThatLeadsRemovesTheOneThatItReplaces() {
        NodeId added = N1.replica(1);
        var move =
                new ReplicaMove(
                        Optional.of(N2), Optional.of(added), ReplicaMove.Reason.DRAIN, false);
        ReplicaSet set =
                ReplicaSet.of(2, Members.withoutAddresses(List.of(N2, N3), List.of())).begin(move);
        Group group = create("a");
        // A switchover in the middle of the move has given votes to both replicas.
        group.members = Members.withoutAddresses(List.of(added, N2, N3), List.of());
        group.leader = Optional.of(added);

        new ManagedGroup(group.id, group, group.state, scheduler).syncReplicas(set);
        scheduler.pass();

        assertEquals(List.of("Remove"), asked);
    }

    @Test
    void leadersAreBalancedAndThenAnOperatorsChoiceStays() {
        for (NodeId node : MEMBERS.ids())
            scheduler.postAll(new ReplicaInput.PeerConnected(node, 1, 1));
        create("a");
        create("b");
        Group last = create("c");
        run(1);
        last.leader = Optional.of(N1);
        run(1);
        assertEquals(List.of("4 to n2", "3 to n3"), asked);
    }

    @Test
    void anUnhealthyMemberIsGivenNoGroupUntilItRecovers() {
        for (NodeId node : MEMBERS.ids())
            scheduler.postAll(new ReplicaInput.PeerConnected(node, 1, 1));
        unfit.add(N2);
        create("a");
        create("b");
        create("c");
        run(2);
        assertEquals(List.of("4 to n3", "3 to n3"), asked);
        unfit.clear();
        run(2);
        assertEquals(List.of("4 to n3", "3 to n3", "2 to n2"), asked);
    }

    @Test
    void aDivergedGroupKeepsItsLeaderWhileTheOthersAreBalanced() {
        for (NodeId node : MEMBERS.ids())
            scheduler.postAll(new ReplicaInput.PeerConnected(node, 1, 1));
        create("a");
        create("b");
        List<DigestReport> differing = List.of(report(N1, 1), report(N2, 2), report(N3, 3));
        create("c")
                .apply(
                        CommandCodec.encode(
                                new Command.CompareDigests(new DigestReports(1, differing))));
        run(2);
        first.leader = Optional.empty();
        run(7);
        assertEquals(List.of("3 to n2", "2 to n3"), asked);
    }

    private static DigestReport report(NodeId node, long digest) {
        return new DigestReport(
                node,
                DigestReport.Weight.VOTER,
                new DigestReport.Result.Computed(1, new Digest(0, digest)));
    }

    @Test
    void aNodeIsolatedFromGroupOneTransfersItsLeaderships() {
        scheduler.postAll(new ReplicaInput.PeerConnected(N3, 1, 1));
        create("a");
        for (int elections = 0; elections < 2; elections++) {
            first.leader = Optional.of(N2);
            run(1);
            first.leader = Optional.empty();
            run(4);
        }
        assertEquals(List.of(), asked);
        run(2);
        assertEquals(List.of("2 to n3"), asked);
    }

    @Test
    void aGroupWithOpenTransactionsLeavesANodeThatHasLostAnotherGroup() {
        for (NodeId node : MEMBERS.ids())
            scheduler.postAll(new ReplicaInput.PeerConnected(node, 1, ClusterVersion.NEWEST));
        Group lost = create("a");
        lost.leader = Optional.empty();
        run(10);
        assertEquals(List.of(), asked);

        var part = new TxnPart(GroupId.FIRST, new Command.Txn(List.of(), List.of(), List.of()));
        first.apply(
                CommandCodec.encode(
                        new Command.Prepare(
                                new TxnId(lost.id, 1), Caller.ANONYMOUS, part, List.of())));
        run(6);
        assertEquals(1, asked.size(), asked::toString);
        assertTrue(asked.getFirst().startsWith("1 to "));
    }

    @Test
    void aSampleRunsNoPlannerAndHasTheObstaclesOfTheLeadersLastPlan() {
        var keyspace =
                new Command.CreateKeyspace(
                        "a", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        var withoutLeader = Route.InGroup.placedOn(EngineKind.RAFT, 3, List.of(N2, N3), List.of());
        first.apply(CommandCodec.encode(new Command.CreateRoutedKeyspace(keyspace, withoutLeader)));
        run(1);
        assertEquals(1, blocked(reconciler.placement().sample()));

        first.leader = Optional.of(N2);
        run(1);

        assertEquals(0, blocked(reconciler.placement().sample()));
        assertEquals(1, blocked(reconciler.placement().status()));
    }

    private static long blocked(PlacementStatus status) {
        return status.count(group -> group.obstacle().isPresent());
    }
}
