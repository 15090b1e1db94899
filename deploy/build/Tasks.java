import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs steps of the build side by side. Each starts a process that uses only one core. */
final class Tasks {

    interface Task<T> {
        void run(T item) throws IOException, InterruptedException;
    }

    private Tasks() {}

    /** Returns when the task has ended for each item. */
    static <T> void runAll(List<T> items, Task<T> task) throws IOException, InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<T>> all = new ArrayList<>();
            for (T item : items) {
                all.add(
                        threads.submit(() -> {
                            task.run(item);
                            return item;
                        }));
            }
            for (Future<T> each : all) each.get();
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        }
    }
}
