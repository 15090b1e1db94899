package io.quorate.core.paxos;

import static io.quorate.core.paxos.PaxosFixture.n;
import static io.quorate.core.paxos.PaxosFixture.voters;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.raft.RaftConfig;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A test cluster of engines whose messages take a millisecond, unless they are lost. n1 leads at
 * first.
 */
final class PaxosCluster {

    /** Decides which messages are lost. */
    interface Loss {
        boolean hits(NodeId from, NodeId to, PeerMessage message);
    }

    final Map<NodeId, PaxosFixture> members = new TreeMap<>();
    Loss loss = (_, _, _) -> false;
    long messages;
    long bytes;

    /** Under Paxos. Nodes beyond the voters wait to be added. */
    PaxosCluster(int voters, int nodes) {
        this(EngineKind.PAXOS, RaftConfig.defaults(), voters, nodes);
    }

    PaxosCluster(EngineKind kind, RaftConfig config, int voters, int nodes) {
        for (int i = 1; i <= nodes; i++)
            members.put(
                    n(i),
                    new PaxosFixture(
                            kind, config, n(i), i <= voters ? voters(voters) : Members.NONE));
        until(() -> leader().isPresent());
        pass(20);
        leader().orElseThrow().takes(new Input.TransferLeadership(0, Optional.of(n(1))));
        until(at(1)::leads);
        pass(20);
    }

    PaxosFixture at(int number) {
        return members.get(n(number));
    }

    Optional<PaxosFixture> leader() {
        return members.values().stream()
                .filter(PaxosFixture::leads)
                .max(Comparator.comparingLong(it -> it.status().round()));
    }

    /** From now on, exactly these nodes are cut off. */
    void cutOff(int... numbers) {
        List<NodeId> cut = IntStream.of(numbers).mapToObj(PaxosFixture::n).toList();
        loss = (from, to, _) -> cut.contains(from) || cut.contains(to);
    }

    /** Whether a command is chosen soon. */
    boolean writes(PaxosFixture leader) {
        long before = leader.learned();
        leader.offer(1);
        pass(20);
        return leader.learned() > before;
    }

    void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            members.values().forEach(this::deliver);
            for (PaxosFixture each : members.values()) each.pass(1);
        }
    }

    /** Returns after how many milliseconds something is so. */
    int until(BooleanSupplier isSo) {
        int millis = 0;
        for (; !isSo.getAsBoolean(); millis++) {
            assertTrue(millis < 10_000, "it never comes to pass");
            pass(1);
        }
        return millis;
    }

    private void deliver(PaxosFixture from) {
        for (Effect.Send send : from.sent) {
            messages++;
            bytes += send.message().bytes();
            if (!loss.hits(from.id, send.to(), send.message()))
                members.get(send.to()).inbox.add(new Input.Received(from.id, send.message()));
        }
        from.sent.clear();
    }
}
