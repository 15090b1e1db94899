package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

class RingHostsTest {
    private static final NodeId EAST = new NodeId("e1");
    private static final NodeId WEST = new NodeId("w1");

    private static Members begun(Members members, MembershipChange change) {
        var valid = assertInstanceOf(MembershipChange.Result.Valid.class, change.from(members));
        return members.towards(valid.target());
    }

    @Test
    void aReplicaStaysWhileItsSiteGetsTheVotesBack() {
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring ring =
                Ring.create(
                        settings,
                        Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                        List.of(EAST),
                        Zones.NONE);
        Members west =
                Members.settled(
                        new TreeMap<>(Map.of(WEST, "w:1")), new TreeMap<>(Map.of(EAST, "e:1")));
        Members back = begun(west, new MembershipChange.Switchover(new TreeSet<>(Set.of(EAST)), 2));
        Members removed = begun(west, new MembershipChange.Remove(new TreeSet<>(Set.of(EAST))));

        assertEquals(List.of(EAST, WEST), Directory.EMPTY.hostsOf(ring, west));
        assertEquals(List.of(EAST, WEST), Directory.EMPTY.hostsOf(ring, back));
        assertEquals(List.of(WEST), Directory.EMPTY.hostsOf(ring, removed));
    }
}
