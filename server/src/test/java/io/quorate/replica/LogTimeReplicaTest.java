package io.quorate.replica;

import static io.quorate.core.command.Limits.DUE_KEYS_MAX;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Recovered;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The time of the log, and what expires by it, in a Raft cluster. */
final class LogTimeReplicaTest {

    private static final long TTL_MS = 2_000;

    private final ReplicaCluster cluster =
            new ReplicaCluster(3, Limits.defaults(), LogTimeReplicaTest::engine);

    private static RaftEngine engine(NodeId self, Recovered recovered) {
        var random = new SplittableRandom(self.hashCode());
        return new RaftEngine(RaftConfig.defaults(), self, recovered, random);
    }

    @Test
    void aClientExpiresWithoutAnyOtherEntry() {
        long client = register();
        cluster.run((int) TTL_MS - 500);
        assertEquals(new Outcome.Nothing(), surely(new Command.KeepClient(client)));
        cluster.run((int) TTL_MS - 500);
        assertEquals(new Outcome.Nothing(), surely(new Command.KeepClient(client)));
        long index = cluster.leader().status().appliedIndex();
        cluster.runUntil("the time", () -> cluster.leader().status().appliedIndex() > index);
        cluster.run(100);
        assertEquals(index + 1, cluster.leader().status().appliedIndex(), "one entry says it");
        assertEquals(
                new Outcome.Refused(new Objection.UnknownClient(client)),
                surely(new Command.KeepClient(client)));
    }

    /** Nobody led meanwhile, so that time does not count. */
    @Test
    void aChangeOfLeaderBringsNoDeadlineNearer() {
        long client = register();
        cluster.run((int) TTL_MS - 100);
        ReplicaMember old = cluster.leader();
        old.crash();
        cluster.runUntil(
                "another leader",
                () ->
                        cluster.members().stream()
                                .anyMatch(
                                        member -> member != old && member.isUp() && leads(member)));
        assertEquals(new Outcome.Nothing(), surely(new Command.KeepClient(client)));
    }

    private static boolean leads(ReplicaMember member) {
        return member.status().engine().role() == EngineStatus.Role.LEADER;
    }

    @Test
    void aClientsRetryAtAnotherLeaderIsAnsweredWhatItCameTo() {
        long client = register();
        var put = new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v"));
        var once = new Command.Once(client, 1, 1, CommandCodec.encode(put));
        Outcome first = surely(once);
        cluster.leader().crash();
        cluster.putSurely("k", "later");
        assertEquals(first, surely(once));
    }

    /** A new leader does not know the log time yet, and a write that needs no time must not overtake. */
    @Test
    void whatIsToBeDoneBehindARefusedWriteIsNotDone() {
        cluster.leader().crash();
        ReplicaMember leader = cluster.leader();
        var first = new WriteRecord();
        var second = new WriteRecord().behind(first);
        var register = new Command.RegisterClient(TTL_MS * 1_000_000, Command.Order.BY_SEQUENCE);
        var put = new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v"));
        leader.post(new Arrival.Write(CommandCodec.encode(register), first));
        leader.post(new Arrival.Write(CommandCodec.encode(put), second));
        cluster.runUntil("both answers", () -> first.isAnswered() && second.isAnswered());
        assertEquals(Optional.of(new Failure.NotLeader(Optional.empty())), first.failure());
        assertEquals(Optional.of(new Failure.OutOfTurn()), second.failure());
    }

    @Test
    void eachTimedPutOfATransactionCounts() {
        register();
        ReplicaMember leader = cluster.leader();
        long before = leader.status().appliedIndex();
        List<Operation> puts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            puts.add(
                    new Command.Put(
                            Keyspaces.DEFAULT,
                            Bytes.utf8("k" + i),
                            Bytes.EMPTY,
                            0,
                            TTL_MS * 1_000_000,
                            Previous.LEFT_OUT));
        }
        Bytes txn = CommandCodec.encode(new Command.Txn(List.of(), puts, List.of()));
        int txns = DUE_KEYS_MAX / puts.size();
        var last = new WriteRecord();
        for (int i = 1; i <= txns; i++) {
            leader.post(new Arrival.Write(txn, i == txns ? last : new WriteRecord()));
        }
        cluster.runUntil("all transactions", last::isAnswered);
        assertEquals(4, leader.status().appliedIndex() - before - txns, "entries with the time");
    }

    /** Otherwise a busy leader, whose turns are long, would run into the limit of leases. */
    @Test
    void aTurnMayEndAsManyLeasesAsItMakes() {
        register();
        ReplicaMember leader = cluster.leader();
        long before = leader.status().appliedIndex();
        int leases = 2 * DUE_KEYS_MAX;
        var last = new WriteRecord();
        for (int id = 1; id <= leases; id++) {
            Bytes grant = CommandCodec.encode(new Command.GrantLease(id, TTL_MS * 1_000_000));
            leader.post(new Arrival.Write(grant, id == leases ? last : new WriteRecord()));
        }
        cluster.runUntil("all leases", last::isAnswered);
        long withTheTime = leader.status().appliedIndex() - before - leases;
        // A lease and its key count as two.
        assertTrue(withTheTime * DUE_KEYS_MAX >= 2L * leases, withTheTime + " entries");
    }

    private long register() {
        var order = Command.Order.BY_SEQUENCE;
        var outcome = surely(new Command.RegisterClient(TTL_MS * 1_000_000, order));
        assertTrue(outcome instanceof Outcome.Registered, outcome.toString());
        return ((Outcome.Registered) outcome).client();
    }

    /** Retries at the current leader until there is a response. */
    private Outcome surely(Command command) {
        Optional<Outcome> outcome = Optional.empty();
        while (outcome.isEmpty()) {
            var record = new WriteRecord();
            cluster.leader().post(new Arrival.Write(CommandCodec.encode(command), record));
            cluster.runUntil("an answer to " + command, record::isAnswered);
            outcome = record.outcome();
        }
        return outcome.get();
    }
}
