package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.EngineFactory;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.raft.RaftConfig;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.SplittableRandom;

/** The replica and the journal under Paxos. */
final class PaxosReplicaTest extends ElectingReplicaContract {

    @Override
    Engine engine(NodeId self, RecoveredState recovered) {
        var random = new SplittableRandom(self.hashCode());
        return EngineFactory.create(
                EngineKind.PAXOS,
                RaftConfig.defaults(),
                self,
                recovered,
                random,
                EngineValues.memory());
    }

    @Test
    void aDeposedLeadersWriteSucceedsWhenTheNextBallotFinishesIt() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        cluster.putUntilDone("warm", "up");
        ReplicaMember deposed = cluster.leader();
        long round = deposed.status().engine().round();
        cluster.disturb(message ->
                message instanceof Accepted it && it.round() == round
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        RecordedWrite write = cluster.put(deposed, "k", "v");
        cluster.runUntil("an answer", write::isComplete);
        assertEquals(Optional.of(new Outcome.Put(2)), write.outcome());
        assertTrue(deposed.status().engine().round() > round);
    }

    @Test
    void aWriteThatAppearsAfterItsNumberedRetryIsAppliedOnce() {
        ReplicaCluster cluster = cluster(ReplicaLimits.defaults());
        var register = new Command.RegisterClient(600_000_000_000L, Command.Order.BY_SEQUENCE);
        long client = ((Outcome.Registered) done(cluster, register)).client();
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("k"), Bytes.utf8("v"));
        var once = new Command.Once(client, 1, 1, CommandCodec.encode(put));

        ReplicaMember first = cluster.leader();
        cluster.disturb(_ -> ReplicaCluster.Fate.LOST);
        for (int i = 0; i < 20; i++) cluster.put(first, "before", "it");
        first.post(new ReplicaInput.Write(CommandCodec.encode(once), new RecordedWrite()));
        cluster.run(10);
        long slot = first.status().engine().lastIndex();
        first.crash();

        cluster.disturb(_ -> ReplicaCluster.Fate.IN_TIME);
        assertEquals(new Outcome.Put(1), done(cluster, once));
        ReplicaMember second = cluster.leader();
        assertTrue(second.status().appliedIndex() < slot);
        second.crash();

        first.start();
        cluster.runUntil("the old slots", () -> first.status().appliedIndex() > slot);
        assertEquals(1, first.status().revision());
    }

    private static Outcome done(ReplicaCluster cluster, Command command) {
        ReplicaMember leader = cluster.leader();
        cluster.run(20);
        var response = new RecordedWrite();
        leader.post(new ReplicaInput.Write(CommandCodec.encode(command), response));
        cluster.runUntil("an answer", response::isComplete);
        return response.outcome().orElseThrow();
    }
}
