package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.Bytes;
import io.quorate.core.EngineFactory;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One script under both engines, each with faults of its own, gives the same responses and rows.
 * The script's writes are numbered, and repeated until they get a response, so a write of unknown
 * outcome may turn up beside its repetition.
 */
@Tag("slow")
@Tag("simulation")
class EngineEquivalenceTest {

    private static final int SEEDS = 200;
    private static final int WRITES = 25;

    @Test
    void bothEnginesGiveTheSameAnswersAndRows() {
        for (int seed = 0; seed < SEEDS; seed++) {
            List<Command> script = script(new SplittableRandom(seed));
            assertEquals(
                    new Twin(EngineKind.RAFT, seed).play(script),
                    new Twin(EngineKind.PAXOS, SEEDS + seed).play(script),
                    "seed " + seed);
        }
    }

    private static List<Command> script(SplittableRandom random) {
        var script = new ArrayList<Command>();
        for (int i = 0; i < WRITES; i++) {
            Bytes key = Bytes.utf8("k" + random.nextInt(6));
            script.add(
                    random.nextInt(4) == 0
                            ? new Command.Delete(Keyspaces.DEFAULT, key)
                            : new Command.Put(Keyspaces.DEFAULT, key, Bytes.utf8("v" + i)));
        }
        return script;
    }

    private static final class Twin {

        private final SplittableRandom random;
        private final ReplicaCluster cluster;

        Twin(EngineKind kind, long seed) {
            random = new SplittableRandom(seed);
            RaftConfig quick = RaftConfig.defaults().withTimes(20_000_000, 4_000_000);
            cluster =
                    new ReplicaCluster(
                            3,
                            ReplicaContract.flushingAt(1_000),
                            (self, found) ->
                                    EngineFactory.create(
                                            kind,
                                            quick,
                                            self,
                                            found,
                                            random.split(),
                                            EngineValues.memory()));
            cluster.disturb(_ ->
                    switch (random.nextInt(30)) {
                        case 0 -> ReplicaCluster.Fate.LOST;
                        case 1 -> ReplicaCluster.Fate.TWICE;
                        case 2, 3 -> ReplicaCluster.Fate.LATE;
                        default -> ReplicaCluster.Fate.IN_TIME;
                    });
        }

        /** The responses, and then the rows of every member. */
        List<Object> play(List<Command> script) {
            var register = new Command.RegisterClient(600_000_000_000L, Command.Order.BY_SEQUENCE);
            long client = ((Outcome.Registered) surely(register)).client();
            var seen = new ArrayList<Object>();
            for (Command write : script) {
                long number = seen.size() + 1L;
                seen.add(
                        surely(
                                new Command.Once(
                                        client, number, number, CommandCodec.encode(write))));
                assertFalse(seen.getLast() instanceof Outcome.Refused, seen::toString);
            }
            cluster.settle();
            for (ReplicaMember member : cluster.members()) {
                seen.add(rows(member, ColumnFamily.LATEST));
                seen.add(rows(member, ColumnFamily.CHANGES));
            }
            return seen;
        }

        private Outcome surely(Command command) {
            for (int attempt = 0; attempt < 1_000; attempt++) {
                var response = new RecordedWrite();
                cluster.leader()
                        .post(new ReplicaInput.Write(CommandCodec.encode(command), response));
                cluster.run(2 + random.nextInt(8));
                if (response.isDone()) return response.outcome().orElseThrow();
                if (random.nextInt(4) > 0) continue;
                ReplicaMember victim = cluster.members().get(random.nextInt(3));
                victim.crash();
                victim.start();
            }
            throw new AssertionError("never answered: " + command);
        }

        private static List<Bytes> rows(ReplicaMember member, ColumnFamily family) {
            var rows = new ArrayList<Bytes>();
            try (StoreView view = member.liveStore().view();
                    StoreCursor cursor =
                            view.cursor(family, Bytes.EMPTY, Bytes.wrap(new byte[] {-1}))) {
                for (; cursor.isValid(); cursor.next())
                    rows.addAll(List.of(cursor.key(), cursor.value()));
            }
            assertFalse(family == ColumnFamily.CHANGES && rows.isEmpty());
            return rows;
        }
    }
}
