package io.quorate.api.group;

import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.SilentCallListener;
import io.quorate.call.memory.OpenReads;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.Directory;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.peer.TestNodeInfo;
import io.quorate.peer.TestPeers;
import io.quorate.replica.Idle;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;
import io.quorate.replica.watch.WatchPageTask;
import io.quorate.replica.watch.WatchPorts;
import io.quorate.replica.watch.WatchSignal;

import java.util.concurrent.TimeUnit;

/**
 * The state and fake replica behind a leader's services. Things happen only in the turns that a
 * test runs.
 */
public final class ServiceFixture {

    private static final long BUDGET_BYTES = 1_000;

    public final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    public final FakeReplica turns = new FakeReplica();
    public final WatchHub watches =
            new WatchHub(
                    state,
                    new Ports(),
                    WatchLimits.defaults(),
                    Idle.watchShares(WatchLimits.defaults()));
    public final GrpcErrors failures = new GrpcErrors(TestPeers.directory());
    public final ResponseHeaders headers =
            new ResponseHeaders(TestNodeInfo.of(7, new NodeId("n1"), 11, "", "", "", "raft", ""));
    public final KeyspaceResolver names =
            new KeyspaceResolver(
                    turns::post,
                    failures,
                    name -> state.keyspaces().named(name),
                    () -> Directory.EMPTY);

    /** How much the clients have not read. */
    public long unreadBytes;

    public long nowNanos = TimeUnit.DAYS.toNanos(1);
    public final ResponseBudget responseBudget =
            new ResponseBudget(BUDGET_BYTES, () -> unreadBytes, () -> nowNanos);
    public final ViewReads reads =
            new ViewReads(names, headers, Runnable::run, responseBudget, new OpenReads());
    public final WriteSubmitter writes =
            new WriteSubmitter(turns, headers, failures, new SilentCallListener());
    public final GroupContext context =
            new GroupContext(turns, names, writes, reads, headers, failures);

    public ServiceFixture() {
        turns.drive(state);
        turns.attach(watches);
        watches.tick(nowNanos, true);
    }

    private final class Ports implements WatchPorts {
        @Override
        public void read(WatchPageTask work) {
            turns.post(new ReplicaInput.FromWatch(work.read()));
        }

        @Override
        public void requestTurn() {
            turns.post(new ReplicaInput.FromWatch(new WatchSignal.Resume()));
        }
    }

    public Outcome apply(Command command) {
        return turns.apply(CommandCodec.encode(command));
    }

    /** Turns until there is nothing to do. */
    public void settle() {
        do turns.turn();
        while (!turns.waiting.isEmpty());
    }

    /** Time passes, and everything happens that is due. */
    public void advanceTime(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        watches.tick(nowNanos, true);
        responseBudget.tick();
        settle();
    }
}
