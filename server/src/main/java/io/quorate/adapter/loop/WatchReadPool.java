package io.quorate.adapter.loop;

import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.watch.WatchPageTask;
import io.quorate.replica.watch.WatchPorts;
import io.quorate.replica.watch.WatchSignal;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reads past changes for watches on {@code pool}, which must not be the event loop. Called on the
 * event loop. {@code fatal} gets anything that a read throws, and must stop the node.
 */
public record WatchReadPool(Executor pool, ReplicaMailbox mailbox, Consumer<Throwable> fatal)
        implements WatchPorts {

    @Override
    public void read(WatchPageTask work) {
        pool.execute(
                () -> {
                    try {
                        mailbox.post(new ReplicaInput.FromWatch(work.read()));
                    } catch (Throwable broken) {
                        fatal.accept(broken);
                    }
                });
    }

    @Override
    public void requestTurn() {
        mailbox.post(new ReplicaInput.FromWatch(new WatchSignal.Resume()));
    }
}
