package io.quorate.replica.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;

/** Runs disk tasks when a test says so. On a real node a thread runs them. */
public final class ManualTaskRunner implements StateWorker.TaskRunner {

    private final ArrayDeque<StateWorker.Task> tasks = new ArrayDeque<>();
    private boolean isPaused;

    /** Nothing is done any more until {@link #resume}. */
    public void pause() {
        isPaused = true;
    }

    public void resume() {
        isPaused = false;
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Does all that waits. */
    public void run() {
        for (int left = tasks.size(); left > 0 && !isPaused; left--) {
            try {
                tasks.poll().run();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    @Override
    public void post(StateWorker.Cost cost, StateWorker.Task task) {
        tasks.add(task);
    }

    /** The journal is kept until a flush finds space; nothing else happens. */
    @Override
    public void noSpaceToFlush() {}

    @Override
    public void snapshotFailed(IOException why) {}
}
