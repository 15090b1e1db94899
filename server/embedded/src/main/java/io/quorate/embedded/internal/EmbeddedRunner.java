package io.quorate.embedded.internal;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.boot.NodeSupervisor;
import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.config.KvdCommandLine.Action;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.ExitCode;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.SoleSurvivor;
import io.quorate.testkit.process.NodeRunner;
import io.quorate.wire.FileFailures;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Runs a node in this JVM, with the exit codes that {@code kvd} would have. */
final class EmbeddedRunner extends NodeRunner {

    /** The exit code that a shell reports after SIGKILL. */
    private static final int KILLED = 137;

    /** The current run. Cleared when the node stops, so that its memory is freed. */
    private volatile Optional<NodeRun> run = Optional.empty();

    private volatile CompletableFuture<Integer> exitCode = completedFuture(0);
    private volatile boolean isKilled;

    EmbeddedRunner(String id, String httpAddress, Path log) {
        super(id, httpAddress, log);
    }

    @Override
    public void start(List<String> flags, Consumer<Map<String, String>> environment) {
        if (isAlive()) throw new IllegalStateException(id + " runs already");
        var variables = new HashMap<String, String>();
        environment.accept(variables);
        isKilled = false;
        exitCode =
                switch (KvdCommandLine.read(flags, variables)) {
                    case Action.Run(KvdConfig config) -> begin(config);
                    case Action.MakeSoleSurvivor(KvdConfig config) ->
                            completedFuture(makeSoleSurvivor(config));
                    case Action.Inspect _ ->
                            throw new IllegalArgumentException("--inspect starts no node");
                    case Action.CheckBackup _ ->
                            throw new IllegalArgumentException("check-backup starts no node");
                    case Action.ExtractKeyspace _ ->
                            throw new IllegalArgumentException("extract-keyspace starts no node");
                    case Action.Print print -> completedFuture(exit(print.text(), ExitCode.DONE));
                    case Action.UsageError wrong ->
                            completedFuture(exit(wrong.text(), ExitCode.USAGE));
                };
    }

    private CompletableFuture<Integer> begin(KvdConfig config) {
        NodeRun begun = NodeRun.begin(config);
        run = Optional.of(begun);
        return begun.ended()
                .thenApply(failure -> {
                    run = Optional.empty();
                    return failure.map(this::failed)
                            .orElse(isKilled ? KILLED : ExitCode.DONE.code());
                });
    }

    private int makeSoleSurvivor(KvdConfig config) {
        try {
            return exit(SoleSurvivor.recover(config, this::print), ExitCode.DONE);
        } catch (StartupException refused) {
            return failed(refused);
        }
    }

    private int failed(Throwable failure) {
        ExitCode code = ExitCode.of(failure);
        return exit("kvd: " + FileFailures.message(failure) + "\n" + code.nextStep(), code);
    }

    private int exit(String output, ExitCode code) {
        print(output);
        return code.code();
    }

    private void print(String output) {
        try {
            Files.writeString(log, output + "\n", CREATE, APPEND);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    @Override
    public boolean isAlive() {
        return !exitCode.isDone();
    }

    /** Kills the node and waits, because tests assume that it is gone at once. */
    @Override
    public void kill() {
        killAndWait();
    }

    @Override
    public void killAndWait() {
        isKilled = true;
        run.ifPresent(NodeRun::halt);
        var _ = exitCode.join();
    }

    @Override
    protected void shutDown() {
        run.ifPresent(NodeRun::shutDown);
    }

    @Override
    public void pause() {
        node().ifPresent(NodeSupervisor::pause);
    }

    @Override
    public void resume() {
        node().ifPresent(NodeSupervisor::resume);
    }

    /** The running node, if any. Waits for a start that is in progress. */
    private Optional<NodeSupervisor> node() {
        return run.flatMap(its -> its.started().handle((up, _) -> Optional.ofNullable(up)).join());
    }

    @Override
    protected OptionalInt exitCodeWithin(long nanos) throws InterruptedException {
        try {
            return OptionalInt.of(exitCode.get(nanos, TimeUnit.NANOSECONDS));
        } catch (TimeoutException runs) {
            return OptionalInt.empty();
        } catch (ExecutionException noLog) {
            throw new IllegalStateException(noLog.getCause());
        }
    }
}
