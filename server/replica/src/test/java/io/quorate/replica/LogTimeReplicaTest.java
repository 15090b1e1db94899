package io.quorate.replica;

import static io.quorate.core.command.Limits.EXPIRED_KEYS_MAX;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftEngine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The time of the log, and what expires by it, in a Raft cluster. */
final class LogTimeReplicaTest {

    private static final long TTL_MS = 2_000;

    private final ReplicaCluster cluster =
            new ReplicaCluster(3, ReplicaLimits.defaults(), LogTimeReplicaTest::engine);

    private static RaftEngine engine(NodeId self, RecoveredState recovered) {
        var random = new SplittableRandom(self.hashCode());
        return new RaftEngine(
                RaftConfig.defaults(), self, recovered, random, EngineValues.memory());
    }

    @Test
    void aClientExpiresWithoutAnyOtherEntry() {
        long client = register();
        cluster.run((int) TTL_MS - 500);
        assertEquals(new Outcome.Nothing(), surely(new Command.KeepAliveClient(client)));
        cluster.run((int) TTL_MS - 500);
        assertEquals(new Outcome.Nothing(), surely(new Command.KeepAliveClient(client)));
        long index = cluster.leader().status().appliedIndex();
        cluster.runUntil("the time", () -> cluster.leader().status().appliedIndex() > index);
        cluster.run(100);
        assertEquals(index + 1, cluster.leader().status().appliedIndex(), "one entry says it");
        assertEquals(
                new Outcome.Refused(new Rejection.UnknownClient(client)),
                surely(new Command.KeepAliveClient(client)));
    }

    /** A backup and a new leader know only the log time. */
    @Test
    void anIdleLeaderLogsTheTimeWhileAKeyHasATimeToLive() {
        long ttlNanos = 600_000_000_000L;
        Bytes key = Bytes.utf8("k");
        surely(new Command.Put(1, key, Bytes.EMPTY, 0, ttlNanos, Previous.LEFT_OUT));
        long index = cluster.leader().status().appliedIndex();
        cluster.run(7_000);
        assertEquals(index + 2, cluster.leader().status().appliedIndex());

        surely(new Command.Put(1, key, Bytes.EMPTY));
        index = cluster.leader().status().appliedIndex();
        cluster.run(7_000);
        assertEquals(index, cluster.leader().status().appliedIndex());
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
        assertEquals(new Outcome.Nothing(), surely(new Command.KeepAliveClient(client)));
    }

    @Test
    void aChangeOfLeaderNeitherEndsNorRestartsALease() {
        surely(new Command.GrantLease(7, 30_000_000_000L));
        var timeToLive = new Command.LeaseTimeToLive(7);
        var ended = new Outcome.Refused(new Rejection.UnknownLease(7));
        cluster.run(15_000);
        cluster.leader().crash();
        cluster.run(14_000);
        assertNotEquals(ended, surely(timeToLive));
        cluster.run(6_000);
        assertEquals(ended, surely(timeToLive));
    }

    private static boolean leads(ReplicaMember member) {
        return member.status().engine().role() == EngineStatus.Role.LEADER;
    }

    @Test
    void aRetryAtAnotherLeaderGetsTheOriginalOutcome() {
        long client = register();
        var put = new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v"));
        var once = new Command.Once(client, 1, 1, CommandCodec.encode(put));
        Outcome first = surely(once);
        cluster.leader().crash();
        cluster.putUntilDone("k", "later");
        assertEquals(first, surely(once));
    }

    /**
     * A new leader does not know the log time yet, and a write that needs no time must not
     * overtake.
     */
    @Test
    void aWriteOrderedAfterARefusedWriteIsRefused() {
        cluster.leader().crash();
        ReplicaMember leader = cluster.leader();
        var first = new RecordedWrite();
        var second = new RecordedWrite().after(first);
        var register = new Command.RegisterClient(TTL_MS * 1_000_000, Command.Order.BY_SEQUENCE);
        var put = new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v"));
        leader.post(new ReplicaInput.Write(CommandCodec.encode(register), first));
        leader.post(new ReplicaInput.Write(CommandCodec.encode(put), second));
        cluster.runUntil("both answers", () -> first.isComplete() && second.isComplete());
        assertEquals(Optional.of(new Failure.NotLeader(Optional.empty())), first.failure());
        assertEquals(Optional.of(new Failure.OutOfOrder()), second.failure());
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
        int txns = EXPIRED_KEYS_MAX / puts.size();
        var last = new RecordedWrite();
        for (int i = 1; i <= txns; i++) {
            leader.post(new ReplicaInput.Write(txn, i == txns ? last : new RecordedWrite()));
        }
        cluster.runUntil("all transactions", last::isComplete);
        assertEquals(4, leader.status().appliedIndex() - before - txns, "entries with the time");
    }

    /** Otherwise a busy leader, whose turns are long, would run into the limit of leases. */
    @Test
    void aTurnMayExpireAsManyLeasesAsItCreates() {
        register();
        ReplicaMember leader = cluster.leader();
        long before = leader.status().appliedIndex();
        int leases = 2 * EXPIRED_KEYS_MAX;
        var last = new RecordedWrite();
        for (int id = 1; id <= leases; id++) {
            Bytes grant = CommandCodec.encode(new Command.GrantLease(id, TTL_MS * 1_000_000));
            leader.post(new ReplicaInput.Write(grant, id == leases ? last : new RecordedWrite()));
        }
        cluster.runUntil("all leases", last::isComplete);
        long withTheTime = leader.status().appliedIndex() - before - leases;
        // A lease and its key count as two.
        assertTrue(withTheTime * EXPIRED_KEYS_MAX >= 2L * leases, withTheTime + " entries");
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
            outcome = cluster.write(command).outcome();
        }
        return outcome.get();
    }
}
