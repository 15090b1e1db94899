package io.quorate.adapter.grpc.access;

import io.quorate.adapter.grpc.call.CallListener;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.memory.OpenReads;
import io.quorate.adapter.grpc.peer.Identity;
import io.quorate.adapter.grpc.peer.PeerDirectory;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.Arrival;
import io.quorate.replica.watch.PageWork;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;
import io.quorate.replica.watch.WatchPorts;
import io.quorate.replica.watch.WatchSignal;

import java.util.concurrent.TimeUnit;

/** The state and fake replica behind a leader's services. Things happen only in the turns that a test runs. */
public final class ServedState {

    private static final long ROOM_BYTES = 1_000;

    final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    public final PipelineTurns turns = new PipelineTurns();
    public final WatchHub watches = new WatchHub(state, new Ports(), WatchLimits.defaults());
    public final Failures failures = new Failures(new PeerDirectory());
    public final Headers headers =
            new Headers(new Identity(7, new NodeId("n1"), 11, "", "", "", "raft", ""));
    public final KeyspaceNames names =
            new KeyspaceNames(turns::post, failures, name -> state.keyspaces().named(name));

    /** How much the clients have not read. */
    public long unreadBytes;

    public long nowNanos = TimeUnit.DAYS.toNanos(1);
    public final AnswerRoom answers = new AnswerRoom(ROOM_BYTES, () -> unreadBytes, () -> nowNanos);
    public final ViewReads reads =
            new ViewReads(names, headers, failures, Runnable::run, answers, new OpenReads());
    public final Writes writes = new Writes(turns, failures, CallListener.NOBODY);

    public ServedState() {
        turns.drive(state);
        turns.show(watches);
        watches.tick(nowNanos, true);
    }

    private final class Ports implements WatchPorts {
        @Override
        public void read(PageWork work) {
            turns.post(new Arrival.OfWatch(work.read()));
        }

        @Override
        public void goOn() {
            turns.post(new Arrival.OfWatch(new WatchSignal.GoOn()));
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
    public void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        watches.tick(nowNanos, true);
        answers.tick();
        settle();
    }
}
