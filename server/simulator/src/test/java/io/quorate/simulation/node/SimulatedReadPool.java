package io.quorate.simulation.node;

import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.watch.WatchPageTask;
import io.quorate.replica.watch.WatchPorts;
import io.quorate.replica.watch.WatchSignal;

/** The pool on which a node reads what watches lack: each page takes its time. */
final class SimulatedReadPool implements WatchPorts {

    private final SimulatedJournal.Host host;
    private final ReplicaMailbox mailbox;
    private final Runnable reading;

    /**
     * @param reading told of each page
     */
    SimulatedReadPool(SimulatedJournal.Host host, ReplicaMailbox mailbox, Runnable reading) {
        this.reading = reading;
        this.host = host;
        this.mailbox = mailbox;
    }

    @Override
    public void read(WatchPageTask work) {
        reading.run();
        host.later(host.readNanos(), () -> mailbox.post(new ReplicaInput.FromWatch(work.read())));
    }

    @Override
    public void requestTurn() {
        mailbox.post(new ReplicaInput.FromWatch(new WatchSignal.Resume()));
    }
}
