package io.quorate.replica.txn;

import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.SET_UP;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.state.TxnGroups.exists;
import static io.quorate.core.state.TxnGroups.refused;
import static io.quorate.core.state.TxnGroups.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Route;
import io.quorate.core.command.TxnId;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.state.TxnGroups;
import io.quorate.core.state.txn.Transaction;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The driver of a node that leads three groups. The test says which of their logs advance. */
final class TxnDriverTest {

    private static final long MILLISECOND = 1_000_000;

    private final TxnGroups groups = new TxnGroups(TxnGroups.Hardship.NONE);
    private final TxnGroups.Group a = groups.a;
    private final TxnGroups.Group b = groups.b;
    private final TxnGroups.Group c = groups.c;
    private final Map<GroupId, ArrayDeque<ReplicaInput.Write>> logs = new TreeMap<>();
    private final Set<GroupId> stalled = new TreeSet<>();
    private final Set<GroupId> untrusted = new TreeSet<>();
    private final Set<GroupId> ended = new TreeSet<>();
    private Directory directory = a.state.directory();
    private TxnDriver driver = driverLeading(groups.all());
    private long now;

    /** Has an outcome or a failure once the driver has responded. */
    private static final class Response implements WriteCallback {
        Optional<Record> result = Optional.empty();
        boolean hasGivenUp;

        @Override
        public boolean mayPropose() {
            return !hasGivenUp;
        }

        @Override
        public void done(Outcome outcome, ReplicaPosition position) {
            result = Optional.of((Record) outcome);
        }

        @Override
        public void failed(Failure failure) {
            result = Optional.of((Record) failure);
        }
    }

    private TxnDriver driverLeading(List<TxnGroups.Group> led) {
        return driverLeading(led, new NoPlacedGroups());
    }

    private TxnDriver driverLeading(List<TxnGroups.Group> led, TxnPeers peers) {
        var made = new TxnDriver(() -> now, this::post, group -> ended.contains(group), peers);
        lead(made, led);
        return made;
    }

    private void lead(TxnDriver node, List<TxnGroups.Group> led) {
        for (TxnGroups.Group group : groups.all()) {
            var role = led.contains(group) ? EngineStatus.Role.LEADER : EngineStatus.Role.FOLLOWER;
            node.register(
                    group.id,
                    EngineValues.status(
                            role, 1, Optional.empty(), 1, 1, new TreeMap<>(), Members.NONE),
                    group.state,
                    () -> !untrusted.contains(group.id));
            logs.put(group.id, new ArrayDeque<>());
        }
    }

    private void post(GroupId group, ReplicaInput input) {
        logs.get(group).add(((ReplicaInput.TxnStep) input).write());
    }

    private Response begin(Command command) {
        var response = new Response();
        logs.get(a.id)
                .add(
                        driver.begin(
                                a.id,
                                new ReplicaInput.Write(CommandCodec.encode(command), response)));
        return response;
    }

    /** The driver runs only after an entry, and when it has asked for it. */
    private void run(long milliseconds) {
        long wakeNanos = now;
        for (long end = now + milliseconds * MILLISECOND; now < end; now += MILLISECOND) {
            for (TxnGroups.Group group : groups.all()) {
                if (stalled.contains(group.id) || logs.get(group.id).isEmpty()) continue;
                ReplicaInput.Write next = logs.get(group.id).remove();
                if (next.callback().mayPropose())
                    next.callback()
                            .done(
                                    group.apply(CommandCodec.decode(next.command())),
                                    ReplicaPosition.of(1, group.state));
                else next.callback().failed(new Failure.OutOfOrder());
                wakeNanos = now;
            }
            if (wakeNanos <= now) wakeNanos = driver.run(now);
        }
    }

    private Command.MultiTxn inAll(String value) {
        return txn(a.writes(value), b.writes(value), c.writes(value));
    }

    private void assertEndsWith(Optional<String> value) {
        run(200);
        for (TxnGroups.Group group : groups.all()) {
            assertEquals(value, group.get("k"));
            assertTrue(group.state.txns().isIdle());
        }
    }

    private List<GroupId> waitsFor(TxnStatus.Stage stage) {
        assertEquals(List.of(stage), driver.open().stream().map(TxnStatus::stage).toList());
        return driver.open().getFirst().waitsFor();
    }

    @Test
    void aTransactionCommitsInAllGroupsAndLeavesNothing() {
        Response response = begin(inAll("1"));
        run(10);
        assertEquals(
                3,
                assertInstanceOf(Outcome.Committed.class, response.result.orElseThrow())
                        .results()
                        .size());
        assertEndsWith(Optional.of("1"));
        assertEquals(Long.MAX_VALUE, driver.run(now));
    }

    @Test
    void oneNoAbortsAllParts() {
        Response response = begin(txn(a.writes("1"), b.writes("1"), c.when(exists(c.key("k")))));
        assertEndsWith(Optional.empty());
        assertEquals(Optional.of(new Outcome.Unmet(c.id, 0, c.state.revision())), response.result);
    }

    @Test
    void groupsVoteInAscendingOrderAndASilentOneEndsInAnAbort() {
        stalled.add(b.id);
        Response response = begin(inAll("1"));
        run(2_900);
        assertEquals(List.of(b.id), waitsFor(TxnStatus.Stage.PREPARING));
        assertTrue(c.state.txns().isIdle());

        run(300);
        assertEquals(Optional.of(refused(new Rejection.TxnTimedOut(b.id))), response.result);
        stalled.clear();
        assertEndsWith(Optional.empty());
    }

    @Test
    void aParticipantKeepsItsLocksHoweverLongItHearsNothing() {
        Command once = numbered(inAll("1"));
        begin(once);
        run(1);
        stalled.add(a.id);
        run(10);
        driver = driverLeading(List.of(b, c));
        run(60_000);
        assertTrue(b.state.txns().hasLocks() && c.state.txns().hasLocks());

        stalled.clear();
        driver = driverLeading(groups.all());
        begin(once);
        assertEndsWith(Optional.of("1"));
    }

    private Command numbered(Command.MultiTxn txn) {
        var register = new Command.RegisterClient(600_000 * MILLISECOND, Command.Order.ANY);
        long client = ((Outcome.Registered) a.apply(register)).client();
        return new Command.Once(client, 1, 1, CommandCodec.encode(txn));
    }

    @Test
    void aNewLeaderContinuesAfterEveryStepOnceTheClientRepeats() {
        for (int steps = 1; steps < 8; steps++) {
            Command once = numbered(inAll("after " + steps));
            begin(once);
            run(steps);
            driver = driverLeading(groups.all());
            run(1_000);
            begin(once);
            assertEndsWith(Optional.of("after " + steps));
        }
    }

    @Test
    void aNewLeaderWithoutTheCallerFinishesACommitAndAbortsAnyOtherTransaction() {
        Optional<String> value = Optional.empty();
        for (int steps = 1; steps < 8; steps++) {
            begin(inAll("after " + steps));
            run(steps);
            if (a.state.txns().coordinated().stream().anyMatch(Transaction::isCommitted))
                value = Optional.of("after " + steps);
            driver = driverLeading(groups.all());
            assertEndsWith(value);
        }
        assertEquals(Optional.of("after 7"), value);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionWhoseCallerHasGivenUpDoesNotUndoALaterPut(boolean isNumbered) {
        stalled.add(b.id);
        Response response = begin(isNumbered ? numbered(inAll("late")) : inAll("late"));
        run(500);
        response.hasGivenUp = true;
        assertInstanceOf(Outcome.Put.class, c.apply(c.put("k", "acknowledged")));

        stalled.clear();
        run(isNumbered ? 2_800 : 200);
        assertEquals(
                List.of(Optional.empty(), Optional.empty(), Optional.of("acknowledged")),
                groups.all().stream().map(group -> group.get("k")).toList());
        assertEquals(List.of(), driver.open());
    }

    @Test
    void aFormerLeaderSendsItsCallersToTheNewOne() {
        stalled.add(b.id);
        Response plain = begin(inAll("1"));
        Response registered =
                begin(numbered(txn(a.part(a.put("other", "1")), b.part(b.put("other", "1")))));
        run(10);
        TxnDriver former = driver;
        lead(former, List.of());
        run(100);
        assertInstanceOf(Failure.OutcomeUnknown.class, registered.result.orElseThrow());
        assertEquals(Optional.empty(), plain.result);

        stalled.clear();
        driver = driverLeading(groups.all());
        for (int i = 0; i < 100; i++) {
            run(1);
            former.run(now);
        }
        assertEquals(Optional.of(new Failure.NotLeader(Optional.empty())), plain.result);
        assertEquals(Optional.empty(), a.get("k"));
    }

    @Test
    void theCallerAndTheRecordWaitUntilAllGroupsHaveFinished() {
        Response response = begin(inAll("1"));
        while (!c.state.txns().hasLocks()) run(1);
        stalled.add(b.id);
        run(10_000);
        assertEquals(Optional.empty(), response.result);
        assertEquals(List.of(b.id), waitsFor(TxnStatus.Stage.COMMITTING));

        run(21_000);
        assertInstanceOf(Failure.OutcomeUnknown.class, response.result.orElseThrow());
        stalled.clear();
        assertEndsWith(Optional.of("1"));
    }

    @Test
    void aGroupThatHasEndedVotesNo() {
        driver.unregister(c.id);
        ended.add(c.id);
        Response response = begin(inAll("1"));
        assertEndsWith(Optional.empty());
        assertEquals(
                Optional.of(refused(new Rejection.UnknownKeyspace(c.keyspace))), response.result);
    }

    @Test
    void aParticipantForgetsThePartsOfACoordinatorThatHasEnded() {
        var id = new TxnId(b.id, 1);
        c.apply(new Command.Prepare(id, Caller.ANONYMOUS, c.writes("1"), List.of()));
        run(200);
        assertTrue(c.state.txns().hasLocks());

        driver.unregister(b.id);
        ended.add(b.id);
        assertEndsWith(Optional.empty());
    }

    /** Adds a placed group that this node does not hold. Its transaction is prepared in b and c. */
    private TxnId prepareForPlacedCoordinator() {
        var route =
                Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(new NodeId("n9")), List.of());
        directory = directory.with(directory.locations().getFirst().keyspace(), route);
        var id = new TxnId(directory.last(), 1);
        b.apply(
                new Command.Prepare(
                        id, Caller.ANONYMOUS, b.writes("1"), List.of(id.coordinator(), c.id)));
        c.apply(
                new Command.Prepare(
                        id, Caller.ANONYMOUS, c.writes("1"), List.of(id.coordinator(), b.id)));
        return id;
    }

    private void lose(GroupId group) {
        directory =
                PlacementRules.apply(
                        new PlacementChange.MarkLost(group, 0), directory, Members.NONE);
    }

    private void assertParticipantsEndWith(Optional<String> value) {
        run(500);
        for (TxnGroups.Group group : List.of(b, c)) {
            assertEquals(value, group.get("k"));
            assertTrue(group.state.txns().isIdle());
        }
        assertEquals(
                Set.of(),
                TxnTable.torn(
                        Map.of(b.id, b.state.txns().checksums(), c.id, c.state.txns().checksums()),
                        _ -> false));
    }

    @Test
    void aParticipantCommitsWhatAnotherAppliedBeforeTheCoordinatorWasLostAndDeleted() {
        TxnId id = prepareForPlacedCoordinator();
        c.apply(new Command.Finish(id));
        lose(id.coordinator());
        ended.add(id.coordinator());
        assertParticipantsEndWith(Optional.of("1"));
    }

    @Test
    void aParticipantAbortsOnlyWhenNoOtherCanStillApplyAStepOfTheLostCoordinator() {
        TxnId id = prepareForPlacedCoordinator();
        stalled.add(c.id);
        lose(id.coordinator());
        run(500);
        assertTrue(b.state.txns().hasLocks());

        c.apply(new Command.Finish(id));
        stalled.clear();
        assertParticipantsEndWith(Optional.of("1"));
    }

    @Test
    void aLateStepOfALostCoordinatorHasNoEffect() {
        TxnId id = prepareForPlacedCoordinator();
        lose(id.coordinator());
        while (!c.state.txns().isOrphan(id)) run(1);
        c.apply(new Command.Finish(id));
        assertParticipantsEndWith(Optional.empty());
    }

    @Test
    void aCoordinatorThatBeginsAgainReleasesNoPartOfItsLostHistory() {
        TxnId id = prepareForPlacedCoordinator();
        c.apply(new Command.Finish(id));
        for (TxnGroups.Group group : List.of(b, c))
            group.apply(new Command.Release(id.coordinator(), OpenTxns.noneOf(1)));
        lose(id.coordinator());
        assertParticipantsEndWith(Optional.of("1"));
    }

    @Test
    void aParticipantAsksAnotherReplicaIfOneRespondsWithoutALeader() {
        var cutOff = new NodeId("n1");
        var other = new NodeId("n2");
        var asked = new ArrayDeque<NodeId>();
        driver =
                driverLeading(
                        List.of(c),
                        new TxnPeers() {
                            @Override
                            public Directory directory() {
                                return directory;
                            }

                            @Override
                            public boolean isPlaced(GroupId group) {
                                return true;
                            }

                            @Override
                            public List<NodeId> nodes(GroupId group) {
                                return List.of(cutOff, other);
                            }

                            @Override
                            public void send(GroupId group, NodeId to, TxnUpdate update) {
                                asked.add(to);
                            }
                        });
        driver.unregister(b.id);
        c.apply(
                new Command.Prepare(
                        new TxnId(b.id, 1), Caller.ANONYMOUS, c.writes("1"), List.of()));
        var stale =
                new TxnUpdate(
                        b.id,
                        Optional.empty(),
                        new TxnState.Local(b.state, c.id).view(),
                        Optional.empty(),
                        new TreeMap<>());
        for (int i = 0; i < 1_000 && !asked.contains(other); i++) {
            if (asked.poll() != null) driver.receive(c.id, cutOff, stale);
            run(1);
        }
        assertTrue(asked.contains(other));
    }

    @Test
    void aGroupOnAllMembersIsAskedToVoteAfterAPlacedOneThatItsLeaderMayNotSee() {
        List<Command> asked = new ArrayList<>();
        driver =
                driverLeading(
                        List.of(a, b),
                        new TxnPeers() {
                            @Override
                            public Directory directory() {
                                return directory;
                            }

                            @Override
                            public boolean isPlaced(GroupId group) {
                                return group.equals(b.id);
                            }

                            @Override
                            public List<NodeId> nodes(GroupId group) {
                                return List.of(new NodeId("n2"));
                            }

                            @Override
                            public void send(GroupId group, NodeId to, TxnUpdate update) {
                                if (!group.equals(c.id)) return;
                                for (Bytes step : update.request().orElseThrow().steps())
                                    asked.add(CommandCodec.decode(step));
                            }
                        });

        Response response = begin(inAll("1"));
        run(10);
        assertEquals(1, asked.size());
        c.apply(assertInstanceOf(Command.Prepare.class, asked.getFirst()));
        run(100);
        c.apply(new Command.Finish(c.state.txns().parts().keySet().iterator().next()));
        run(100);

        assertInstanceOf(Outcome.Committed.class, response.result.orElseThrow());
    }

    @Test
    void noStepRestsOnAStateThatIsNotTrusted() {
        begin(inAll("1"));
        while (!b.state.txns().hasLocks()) run(1);
        untrusted.add(b.id);
        run(4_000);
        untrusted.clear();
        assertEndsWith(Optional.empty());
    }

    @Test
    void aGroupVotesOnlyWithTheRightsThatTheCoordinatorHad() {
        groups.change(SET_UP.toArray(AccountChange[]::new));
        groups.change(give("ann", Grant.of(Right.WRITE)));
        Response response = begin(by(ANN, txn(a.writes("1"), b.writes("1"))));
        run(1_000);
        assertEquals(List.of(b.id), waitsFor(TxnStatus.Stage.PREPARING));

        groups.copyRights(b);
        run(100);
        assertInstanceOf(Outcome.Committed.class, response.result.orElseThrow());
    }

    @Test
    void aPauseCountsWhatIsOpenRefusesNewOnesAndEndsByItself() {
        begin(inAll("1"));
        assertEquals(1, driver.pause(a.id, 1_000 * MILLISECOND));
        run(2);
        assertEquals(1, driver.pause(a.id, 1_000 * MILLISECOND));
        Response paused = begin(inAll("2"));
        assertEndsWith(Optional.of("1"));
        assertEquals(Optional.of(Failure.Overloaded.BACKUP), paused.result);

        run(1_000);
        begin(inAll("3"));
        assertEndsWith(Optional.of("3"));
    }

    @Test
    void aPauseLetsARepeatJoinItsTransaction() {
        Command once = numbered(inAll("1"));
        Response first = begin(once);
        run(1);
        first.hasGivenUp = true;
        assertEquals(1, driver.pause(a.id, 10_000 * MILLISECOND));
        Response repeat = begin(once);
        assertEndsWith(Optional.of("1"));
        assertInstanceOf(Outcome.Committed.class, repeat.result.orElseThrow());
    }

    @Test
    void openTransactionsAreBoundedByTheirBytes() {
        stalled.add(b.id);
        String large = "x".repeat(1 << 20);
        List<Response> responses = new ArrayList<>();
        for (int i = 0; i < 17; i++) {
            responses.add(begin(txn(a.part(a.put("k" + i, "1")), b.part(b.put("k" + i, large)))));
            run(1);
        }
        assertEquals(16, driver.open().size());
        assertInstanceOf(Failure.Overloaded.class, responses.getLast().result.orElseThrow());
    }

    /** Every member holds every group, so no update is sent. */
    private final class NoPlacedGroups implements TxnPeers {
        @Override
        public Directory directory() {
            return directory;
        }

        @Override
        public boolean isPlaced(GroupId group) {
            return false;
        }

        @Override
        public List<NodeId> nodes(GroupId group) {
            return List.of();
        }

        @Override
        public void send(GroupId group, NodeId to, TxnUpdate update) {
            throw new AssertionError(update);
        }
    }
}
