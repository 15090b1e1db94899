package io.quorate.deploy.rivals;

import io.quorate.cli.bench.Target;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Adapts a client that responds on several threads to a benchmark target, which expects one thread.
 * A lock serializes the responses.
 */
final class LockedTarget implements Target {
    interface Request {
        /** Sends a key's request. {@code end} later gets the failure's kind; empty on success. */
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
