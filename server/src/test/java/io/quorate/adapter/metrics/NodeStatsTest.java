package io.quorate.adapter.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingStatus.Count;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.OpenSlots;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.StoreStats;
import io.quorate.replica.Idle;
import io.quorate.replica.api.InFlightStats;
import io.quorate.replica.api.ReplicaStatus;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The metrics of a node that leads 100 groups. A later group is larger. */
final class NodeStatsTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    private final NodeMetrics metrics = new NodeMetrics(N1, "0.1.0");
    private final List<GroupSample> groups = new ArrayList<>();
    private final List<RingSample> rings = new ArrayList<>();
    private int readings;

    @BeforeEach
    void watch() {
        for (int number = 1; number <= 100; number++) groups.add(group(number, Role.LEADER, 0));
        metrics.watch(
                List.of(N1, N2),
                () -> groups.getFirst().replica(),
                () -> {
                    readings++;
                    return MetricSamples.of(groups, rings);
                });
    }

    @AfterEach
    void close() {
        metrics.close();
    }

    /** It has had three waits of sessions, and has two watches. */
    private GroupSample group(int number, Role role, long lag) {
        Optional<NodeId> leader = Optional.of(N1).filter(_ -> role == Role.LEADER);
        var engine =
                new EngineStatus(
                        role,
                        number,
                        leader,
                        9_000,
                        9_000,
                        9_000,
                        new TreeMap<>(Map.of(N2, 9_000 - lag)),
                        Members.NONE,
                        0,
                        new OpenSlots(5, 1));
        var underway = new InFlightStats(0, 0, 3, 2, 0, List.of(), Optional.empty(), 0);
        var replica = new ReplicaStatus(engine, 9_000, 1, 0, Idle.HISTORY, underway);
        return new GroupSample(
                new GroupId(number), "k" + number, replica, number, new DigestMetrics(metrics));
    }

    private double read(String series) {
        return MetricSamples.value(metrics.scrape(), "quorate_" + series);
    }

    private List<Integer> shown() {
        return Pattern.compile("group_term\\{group=\"(\\d+)")
                .matcher(metrics.scrape())
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .sorted()
                .toList();
    }

    @Test
    void aScrapeReadsTheNodeOnce() {
        assertEquals(100, read("groups_held"));
        assertEquals(1, readings);
    }

    @Test
    void workAddsUpAndTheLogIsThatOfTheFirstGroup() {
        groups.set(1, group(2, Role.CANDIDATE, 0));
        assertEquals(200, read("server_watches"));
        assertEquals(500, read("paxos_open_slots"));
        assertEquals(100, read("paxos_missing_slots"));
        assertEquals(99, read("groups_led"));
        assertEquals(1, read("groups_leaderless"));
        assertEquals(1, read("server_has_leader"));
        assertEquals(1, read("server_term"));
    }

    @Test
    void groupsInTroubleTakeThePlacesOfLargeOnes() {
        assertEquals(List.of(91, 92, 93, 94, 95, 96, 97, 98, 99, 100), shown());
        groups.set(1, group(2, Role.CANDIDATE, 0));
        groups.set(2, group(3, Role.LEADER, 1_001));
        groups.set(3, group(4, Role.LEADER, 1_000));
        groups.get(4).digests().quarantined();
        assertEquals(List.of(2, 3, 5, 94, 95, 96, 97, 98, 99, 100), shown());
        assertEquals(1_001, read("group_lag_entries{group=\"3\",keyspace=\"k3\"}"));
    }

    @Test
    void anAlarmEndsWithItsOwnGroupAndNoCounterFalls() {
        groups.getLast().digests().diverged();
        groups.getFirst().digests().matched();
        assertEquals(1, read("states_divided"));
        groups.removeLast();
        assertEquals(0, read("states_divided"));
        assertEquals(300, read("server_session_waits_total"));
        groups.add(group(101, Role.LEADER, 0));
        assertEquals(303, read("server_session_waits_total"));
    }

    @Test
    void storesAddUpExceptForTheirCacheAndTheirNewFiles() {
        StoreStats both = MetricSamples.STORE.plus(MetricSamples.STORE);
        assertEquals(new StoreStats.Family("meta", 2, 40, 1, 10, 0), both.families().getLast());
        assertEquals(new StoreStats(both.families(), 7, 0, 4, true, 0), both);
    }

    @Test
    void aQuorumKeyspaceHasSeriesAsLongAsItExists() {
        var settings = new RingSettings(2, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring ring =
                Ring.create(
                        settings,
                        Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                        List.of(N1, N2),
                        Zones.NONE);
        var counts = new EnumMap<Count, Long>(Count.class);
        for (Count count : Count.values()) counts.put(count, count == Count.READ_REPAIRS ? 9L : 0);
        var peers = List.of(new RingStatus.Peer(N2, Optional.empty(), 8, false));
        var status =
                new RingStatus(
                        ring,
                        ReplicaCondition.SERVING,
                        false,
                        1,
                        2,
                        3,
                        4,
                        5,
                        6,
                        7,
                        peers,
                        counts,
                        DotSet.NONE);
        rings.add(new RingSample(new GroupId(101), "carts", status));
        assertEquals(2, read("quorum_keys_with_siblings{keyspace=\"carts\"}"));
        assertEquals(6, read("quorum_hints{keyspace=\"carts\"}"));
        assertEquals(8, read("quorum_missing_writes{keyspace=\"carts\",peer=\"n2\"}"));
        assertEquals(2, read("quorum_replicas_up{keyspace=\"carts\"}"));
        assertEquals(1, rings.getFirst().replicasUp(Set.of(N2)));
        rings.clear();
        assertFalse(metrics.scrape().contains("carts"));
        assertEquals(9, read("quorum_read_repairs_total"));
    }
}
