package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

final class RaisingTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private static final Optional<Bytes> TO_THE_NEWEST =
            Optional.of(CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST)));

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private EngineStatus.Role role = EngineStatus.Role.LEADER;
    private final Raising raising = new Raising(new Where(), state);

    /** A leader of three members. */
    private final class Where implements Bearings {

        private final Members members = Members.withoutAddresses(List.of(N1, N2, N3), List.of());

        @Override
        public EngineStatus.Role role() {
            return role;
        }

        @Override
        public long round() {
            return 1;
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.of(N1);
        }

        @Override
        public long commitIndex() {
            return 0;
        }

        @Override
        public long lastIndex() {
            return 0;
        }

        @Override
        public Members members() {
            return members;
        }
    }

    private void meet(NodeId member, int understands) {
        raising.hear(new Arrival.Met(member, 1, understands));
    }

    private void allUnderstand(int version) {
        for (NodeId member : List.of(N1, N2, N3)) meet(member, version);
    }

    @Test
    void theVersionIsRaisedOnceAllMembersUnderstandIt() {
        meet(N1, ClusterVersion.NEWEST);
        meet(N2, ClusterVersion.NEWEST);
        assertEquals(Optional.empty(), raising.due());
        meet(N3, ClusterVersion.FIRST);
        assertEquals(Optional.empty(), raising.due());
        meet(N3, ClusterVersion.NEWEST);
        assertEquals(TO_THE_NEWEST, raising.due());
    }

    @Test
    void nothingIsRaisedWhileAMemberIsAway() {
        allUnderstand(ClusterVersion.NEWEST);
        raising.hear(new Arrival.PeerClosed(N3));
        assertEquals(Optional.empty(), raising.due());
    }

    @Test
    void onlyALeaderRaisesIt() {
        allUnderstand(ClusterVersion.NEWEST);
        role = EngineStatus.Role.FOLLOWER;
        assertEquals(Optional.empty(), raising.due());
    }

    @Test
    void oneCommandIsUnderWayAtATimeAndNoneOnceItIsApplied() {
        allUnderstand(ClusterVersion.NEWEST);
        Bytes command = raising.due().orElseThrow();
        assertEquals(Optional.empty(), raising.due());
        raising.over();
        assertEquals(TO_THE_NEWEST, raising.due());
        raising.over();
        state.apply(List.of(new Entry(new LogId(1, 1), Entry.Kind.COMMAND, command)));
        assertEquals(ClusterVersion.NEWEST, state.clusterVersion());
        assertEquals(Optional.empty(), raising.due());
    }
}
