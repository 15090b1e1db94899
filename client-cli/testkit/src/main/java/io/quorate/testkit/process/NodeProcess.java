package io.quorate.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The {@code kvd} process of one node. */
public final class NodeProcess extends NodeRunner {

    private Optional<Process> process = Optional.empty();

    /** Creates a runner but starts no process. Parameters: see {@link NodeRunner#NodeRunner}. */
    public NodeProcess(String id, String httpAddress, Path log) {
        super(id, httpAddress, log);
    }

    @Override
    public void start(List<String> command, Consumer<Map<String, String>> environment) {
        if (isAlive()) throw new IllegalStateException(id + " runs already");
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        environment.accept(builder.environment());
        Process started = started(builder.redirectOutput(Redirect.appendTo(log.toFile())));
        process = Optional.of(started);
        Orphans.watch(started);
    }

    private static Process started(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
    }

    /** The id of the process that runs, or ran last. */
    public long pid() {
        return process.orElseThrow().pid();
    }

    @Override
    public boolean isAlive() {
        return process.filter(Process::isAlive).isPresent();
    }

    /** Sends the process a signal, named without SIG, and returns whether that succeeded. */
    public boolean signal(String name) {
        var kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid());
        return started(kill).onExit().join().exitValue() == 0;
    }

    @Override
    public void pause() {
        signalUnlessEnded("STOP");
    }

    @Override
    public void resume() {
        signalUnlessEnded("CONT");
    }

    private void signalUnlessEnded(String name) {
        if (!signal(name) && isAlive())
            throw new IllegalStateException("cannot send SIG" + name + " to " + id);
    }

    @Override
    public void kill() {
        process.orElseThrow().destroyForcibly();
    }

    @Override
    public void killAndWait() {
        process.ifPresent(running -> running.destroyForcibly().onExit().join());
    }

    @Override
    protected void shutDown() {
        process.orElseThrow().destroy();
    }

    @Override
    protected OptionalInt exitCodeWithin(long nanos) throws InterruptedException {
        Process started = process.orElseThrow();
        return started.waitFor(nanos, TimeUnit.NANOSECONDS)
                ? OptionalInt.of(started.exitValue())
                : OptionalInt.empty();
    }
}
