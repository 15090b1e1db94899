package io.quorate.simulation.node;

import io.quorate.replica.storage.StateWorker;

import java.io.IOException;
import java.util.ArrayDeque;

/**
 * The worker thread for a node's state directories, as an actor: one piece of work after the other,
 * each takes its time, and any event may come in between.
 */
final class SimulatedStateWorker implements StateWorker.TaskRunner {

    private record Waiting(long nanos, StateWorker.Task piece) {}

    private final SimulatedJournal.Host host;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private boolean isBusy;

    SimulatedStateWorker(SimulatedJournal.Host host) {
        this.host = host;
    }

    @Override
    public void post(StateWorker.Cost cost, StateWorker.Task piece) {
        long nanos =
                switch (cost) {
                    case FORCE -> host.forceNanos();
                    case BLOCK -> host.readNanos();
                    case NONE -> host.wakeNanos();
                };
        waiting.add(new Waiting(nanos, piece));
        runNext();
    }

    /** The journal is kept until a flush finds room: nothing else comes of it. */
    @Override
    public void noSpaceToFlush() {}

    @Override
    public void snapshotFailed(IOException why) {}

    private void runNext() {
        if (isBusy || waiting.isEmpty()) return;
        isBusy = true;
        Waiting next = waiting.poll();
        host.onDisk(
                next.nanos(),
                () -> {
                    next.piece().run();
                    isBusy = false;
                    runNext();
                });
    }
}
