package io.quorate.core.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Owner;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.NewEpoch;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

final class DirectoryTableTest {

    private static final Route ROUTE =
            new Route.InGroup(
                    EngineKind.RAFT,
                    Members.withoutAddresses(List.of(new NodeId("n1")), List.of()));

    private final Store store = new MemoryStore();
    private final KeyValueMachine state = new KeyValueMachine(store);

    private Outcome apply(Command command) {
        Entry entry = Entry.command(1, state.applied().index() + 1, CommandCodec.encode(command));
        return state.apply(List.of(entry)).orElseThrow().getFirst();
    }

    private Outcome create(String name) {
        return apply(
                new Command.CreateRoutedKeyspace(
                        new Command.CreateKeyspace(
                                name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE),
                        ROUTE));
    }

    @Test
    void ofAThousandGroupsAHundredFitAndNoNumberComesBack() {
        for (int i = 0; i < 100; i++) assertInstanceOf(Outcome.OfKeyspace.class, create("k" + i));
        for (int i = 100; i < 1_000; i++) {
            assertEquals(new Outcome.Refused(new Rejection.TooManyGroups(100)), create("k" + i));
        }
        assertEquals(101, state.keyspaces().all().size());
        KeyspaceLocation last = state.directory().locations().getLast();
        apply(new Command.DeleteKeyspace(last.keyspace().id()));
        create("k99");
        assertTrue(state.directory().hasEnded(last.group()));
        assertEquals(new GroupId(102), state.directory().named("k99").orElseThrow().group());
        assertEquals(state.directory(), new KeyValueMachine(store).directory());
    }

    @Test
    void anAdoptedDirectoryCreatesAndDeletesTheKeyspacesOfLostEntries() {
        create("gone");
        create("again");
        create("kept");
        apply(
                new Command.CreateKeyspace(
                        "moved", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE));
        var older = new Command.AdoptDirectory(state.directory().encode());
        var ahead = new DirectoryTableTest();
        List.of("gone", "again", "kept").forEach(ahead::create);
        ahead.apply(
                new Command.CreateKeyspace(
                        "moved", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE));
        for (String name : List.of("gone", "again", "moved"))
            ahead.apply(
                    new Command.DeleteKeyspace(
                            ahead.state.keyspaces().named(name).orElseThrow().id()));
        List.of("again", "moved").forEach(ahead::create);
        var limited =
                new Command.CreateKeyspace(
                        "users", Keyspace.Replication.CONSENSUS, new KeyspaceLimits(5, 9, 3, 0));
        var group =
                Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(new NodeId("n1")), List.of());
        ahead.apply(new Command.CreatePartitionedKeyspace(limited, 0, List.of(group, group)));
        long revision = state.revision();

        apply(new Command.AdoptDirectory(ahead.state.directory().encode()));
        apply(older);

        var restarted = new KeyValueMachine(store);
        assertEquals(ahead.state.directory(), restarted.directory());
        assertEquals(ahead.state.keyspaces().all(), restarted.keyspaces().all());
        assertEquals(ahead.state.keyspaces().named("again"), state.keyspaces().named("again"));
        assertEquals(revision, state.revision());
        create("next");
        ahead.create("next");
        assertEquals(
                ahead.state.keyspaces().named("next").map(Keyspace::id),
                state.keyspaces().named("next").map(Keyspace::id));
    }

    @Test
    void theDigestCoversTheDirectoryAndTheRowsOfAFoundedGroup() {
        create("orders");
        assertTrue(state.beginEpoch(7, Members.NONE, 0));
        KeyspaceLocation home = state.directory().locations().getFirst();
        assertEquals(new Route.InGroup(EngineKind.RAFT, Members.NONE), home.route());
        Store own = new MemoryStore();
        assertTrue(InitialState.writeIfAbsent(own, home, state.epoch()));
        for (KeyValueMachine each : List.of(state, new KeyValueMachine(own))) {
            assertEquals(1, each.epoch());
            assertEquals(Optional.of(home.keyspace()), each.keyspaces().named("orders"));
            try (DigestScan scan = each.view().scan()) {
                while (scan.readMore(Long.MAX_VALUE)) {}
                assertEquals(each.digest(), scan.digest());
            }
        }
    }

    @Test
    void everyReplicaOfAGroupThatBeginsWithALoadStartsLoading() {
        var load = Optional.of(new Route.InitialLoad("file", 7));
        List<NodeId> nodes = List.of(new NodeId("n1"));
        apply(
                new Command.CreateRoutedKeyspace(
                        new Command.CreateKeyspace(
                                "orders", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE),
                        Route.InGroup.placedOn(EngineKind.RAFT, 1, nodes, List.of())
                                .withLoad(load)
                                .inEpoch(0)));
        assertTrue(state.beginEpoch(7, Members.withoutAddresses(nodes, List.of()), 0));
        Store own = new MemoryStore();
        assertTrue(InitialState.writeIfAbsent(own, state.directory().locations().getFirst(), 1));

        var group = new KeyValueMachine(own);
        assertEquals(Optional.of(LoadProgress.atStart("file", 7)), group.loading());
        try (DigestScan scan = group.view().scan()) {
            while (scan.readMore(Long.MAX_VALUE)) {}
            assertEquals(group.digest(), scan.digest());
        }
    }

    @Test
    void groupsDrawDifferentIdsThatJsonHoldsExactly() {
        create("orders");
        KeyspaceLocation home = state.directory().locations().getFirst();
        Set<Long> leases = new TreeSet<>();
        for (int number : List.of(2, 3, 32, 1_002, 15_999, Integer.MAX_VALUE)) {
            Store own = new MemoryStore();
            InitialState.writeIfAbsent(
                    own, new KeyspaceLocation(new GroupId(number), home.keyspace(), ROUTE), 0);
            var group = new KeyValueMachine(own);
            assertTrue(group.beginEpoch(NewEpoch.DISTANCES - 1, Members.NONE, 0));
            Bytes grant = CommandCodec.encode(new Command.GrantLease(0, 60_000_000_000L));
            group.apply(List.of(Entry.command(1, group.applied().index() + 1, grant)));
            long lease = group.leases(Owner.ANYONE).getFirst();
            assertTrue(lease < 1L << 53, "lease " + lease + " of group " + number);
            assertTrue(leases.add(lease));
        }
    }

    @Test
    void aRingReplacesAMemberWithinItsZoneAndARestoreKeepsTheZones() {
        var byNode = new TreeMap<NodeId, String>();
        for (String id : List.of("a1", "a2", "a3", "b1", "b2")) {
            byNode.put(new NodeId(id), id.substring(0, 1));
        }
        var zones = new Zones(byNode);
        apply(new Command.SetZones(zones));
        var settings = new RingSettings(2, 1, 2, RingSettings.Conflict.SIBLINGS);
        Bytes secret = Bytes.wrap(new byte[Ring.SECRET_BYTES]);
        apply(createCarts(Ring.create(settings, secret, byNode.keySet(), zones)));
        byNode.remove(new NodeId("b1"));
        Members without = Members.withoutAddresses(List.copyOf(byNode.keySet()), List.of());
        state.apply(List.of(without.entry(1, 3)));
        apply(new Command.ChangeRing(new GroupId(2), new RingChange.Follow()));

        Directory stored = new KeyValueMachine(store).directory();
        assertEquals(zones, stored.zones());
        assertEquals(
                "edition 2: a1 FULL, b1 LEAVING, b2 NEW",
                stored.locations().getFirst().ring().orElseThrow().toString());
        assertTrue(state.beginEpoch(7, Members.NONE, 0));
        assertEquals(zones, state.directory().zones());
    }

    private static Command createCarts(Ring ring) {
        return new Command.CreateRoutedKeyspace(
                new Command.CreateKeyspace(
                        "carts", Keyspace.Replication.QUORUM, KeyspaceLimits.NONE),
                new Route.OnRing(ring));
    }

    @Test
    void aRingFollowsTheVotersOfTheEntryBeforeEvenInTheSameBatch() {
        List<NodeId> old = List.of(new NodeId("n1"));
        List<NodeId> next = List.of(new NodeId("n2"));
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring ring = Ring.create(settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), old, Zones.NONE);
        apply(createCarts(ring));
        var follow = new Command.ChangeRing(new GroupId(2), new RingChange.Follow());
        state.apply(
                List.of(
                        Members.withoutAddresses(next, List.of()).entry(1, 2),
                        Entry.command(1, 3, CommandCodec.encode(follow))));
        Directory changed = state.directory();
        assertEquals(next, changed.locations().getFirst().ring().orElseThrow().replicas());

        apply(follow);
        apply(new Command.ChangeRing(new GroupId(3), new RingChange.Joined(1)));
        assertEquals(changed, new KeyValueMachine(store).directory());
    }

    @Test
    void allPartitionsAreCreatedOrNone() {
        for (int i = 0; i < Directory.CLUSTER_LOCATIONS_MAX / 128; i++)
            assertInstanceOf(Outcome.OfKeyspace.class, createPartitioned("k" + i, 128));
        Directory before = state.directory();
        assertInstanceOf(Outcome.Refused.class, createPartitioned("late", 128));
        assertInstanceOf(Outcome.Refused.class, createPartitioned("k0", 2));
        assertEquals(before, state.directory());
        assertEquals(Optional.empty(), state.keyspaces().named("late"));
        assertEquals(before, new KeyValueMachine(store).directory());

        List<KeyspaceLocation> second = before.allOf(before.named("k1").orElseThrow());
        assertEquals(
                IntStream.range(130, 258).mapToObj(GroupId::new).toList(),
                second.stream().map(KeyspaceLocation::group).toList());
        assertEquals(127, second.getLast().partition().orElseThrow().index());
    }

    private Outcome createPartitioned(String name, int count) {
        var route =
                Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(new NodeId("n1")), List.of())
                        .inEpoch(0);
        return apply(
                new Command.CreatePartitionedKeyspace(
                        new Command.CreateKeyspace(
                                name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE),
                        1,
                        Collections.nCopies(count, route)));
    }
}
