package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Recovered;
import io.quorate.core.paxos.PaxosMessage.Accepted;
import io.quorate.core.raft.RaftConfig;
import io.quorate.simulation.Engines;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.SplittableRandom;

/** The replica and the journal under Paxos. */
final class PaxosReplicaTest extends ReplicaContract {

    @Override
    Engine engine(NodeId self, Recovered recovered) {
        var random = new SplittableRandom(self.hashCode());
        return Engines.make(
                EngineKind.PAXOS,
                RaftConfig.defaults(),
                self,
                recovered,
                random,
                LogMemory.defaults());
    }

    @Test
    void aDeposedLeadersCallerHearsDoneWhenTheNextBallotFinishesItsWrite() {
        ReplicaCluster cluster = cluster(Limits.defaults());
        cluster.putSurely("warm", "up");
        ReplicaMember deposed = cluster.leader();
        long round = deposed.status().engine().round();
        cluster.disturb(
                message ->
                        message instanceof Accepted it && it.round() == round
                                ? ReplicaCluster.Fate.LOST
                                : ReplicaCluster.Fate.IN_TIME);
        WriteRecord write = cluster.put(deposed, "k", "v");
        cluster.runUntil("an answer", write::isAnswered);
        assertEquals(Optional.of(new Outcome.Put(2)), write.outcome());
        assertTrue(deposed.status().engine().round() > round);
    }
}
