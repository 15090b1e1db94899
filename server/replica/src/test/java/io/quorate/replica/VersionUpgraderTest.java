package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.FakeEngineView;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

final class VersionUpgraderTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private static final Optional<Bytes> TO_THE_NEWEST =
            Optional.of(CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST)));

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final FakeEngineView engine =
            new FakeEngineView(
                    EngineStatus.Role.LEADER,
                    N1,
                    Members.withoutAddresses(List.of(N1, N2, N3), List.of()));
    private final VersionUpgrader raising = new VersionUpgrader(engine, state);

    private void meet(NodeId member, int understands) {
        raising.connected(new ReplicaInput.PeerConnected(member, 1, understands));
    }

    private void allSupport(int version) {
        for (NodeId member : List.of(N1, N2, N3)) meet(member, version);
    }

    @Test
    void theVersionIsRaisedOnceAllMembersSupportIt() {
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
        allSupport(ClusterVersion.NEWEST);
        raising.disconnected(N3);
        assertEquals(Optional.empty(), raising.due());
    }

    @Test
    void onlyALeaderRaisesIt() {
        allSupport(ClusterVersion.NEWEST);
        engine.role = EngineStatus.Role.FOLLOWER;
        assertEquals(Optional.empty(), raising.due());
    }

    @Test
    void oneCommandIsInFlightAtATimeAndNoneOnceItIsApplied() {
        allSupport(ClusterVersion.NEWEST);
        Bytes command = raising.due().orElseThrow();
        assertEquals(Optional.empty(), raising.due());
        raising.finished();
        assertEquals(TO_THE_NEWEST, raising.due());
        raising.finished();
        state.apply(List.of(new Entry(new LogId(1, 1), Entry.Kind.COMMAND, command)));
        assertEquals(ClusterVersion.NEWEST, state.clusterVersion());
        assertEquals(Optional.empty(), raising.due());
    }
}
