package io.quorate.deploy.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.Kvctl;
import io.quorate.cli.base.Clients;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.output.Streams;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A {@code kvctl} that runs on a thread of the test's process, until it ends or is closed. */
public final class BackgroundKvctl implements AutoCloseable {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final StringWriter err = new StringWriter();
    private final Interruption interruption = new Interruption();
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Integer> code;

    public BackgroundKvctl(String endpoints, String... arguments) {
        var variables = InProcessKvctl.withDefaults(Map.of("KVCTL_ENDPOINTS", endpoints));
        var streams =
                new Streams(
                        InputStream.nullInputStream(),
                        out,
                        new PrintWriter(err),
                        false,
                        false,
                        false,
                        variables);
        code =
                CompletableFuture.supplyAsync(
                        () -> Kvctl.run(arguments, streams, interruption, Clients.perCommand()),
                        task -> Thread.ofPlatform().daemon().start(task));
    }

    /** Waits until its standard output or error has these words. It must not end before. */
    public void awaitPrinted(String words) {
        Polling.await(
                "kvctl prints " + words,
                () -> {
                    boolean hasEnded = code.isDone();
                    if (out.toString(UTF_8).contains(words) || err.toString().contains(words))
                        return true;
                    if (hasEnded) throw new AssertionError("without " + words + ": " + awaitEnd());
                    return false;
                });
    }

    public ProgramResult awaitEnd() {
        Polling.await("kvctl ends", code::isDone);
        return new ProgramResult(
                code.join(),
                out.toByteArray(),
                err.toString(),
                Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Does what Ctrl-C does, and waits for the end. */
    public ProgramResult interrupt() {
        close();
        return awaitEnd();
    }

    @Override
    public void close() {
        interruption.interrupt();
    }
}
