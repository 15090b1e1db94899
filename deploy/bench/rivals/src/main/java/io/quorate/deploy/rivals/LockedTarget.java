package io.quorate.deploy.rivals;

import io.quorate.cli.bench.Target;

import java.util.Optional;
import java.util.function.Consumer;

/** A client that answers on several threads. A lock stands for the one thread of a target. */
final class LockedTarget implements Target {
    /** One kind of request. */
    interface Request {
        /** Sends it for a key, and later reports the kind of its failure, if it has one. */
        void send(int key, Consumer<Optional<String>> end);
    }

    private final Request request;

    LockedTarget(Request request) {
        this.request = request;
    }

    @Override
    public void issue(long n, Completion done) {
        request.send(
                (int) n,
                failure -> execute(() -> failure.ifPresentOrElse(done::failed, done::succeeded)));
    }

    @Override
    public synchronized void execute(Runnable task) {
        task.run();
    }
}
