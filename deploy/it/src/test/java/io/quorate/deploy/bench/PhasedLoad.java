package io.quorate.deploy.bench;

import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.client.Batching;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Single puts of 256 bytes in a closed loop, by one client that is warm after the first phase. */
final class PhasedLoad {

    private static final long PHASE_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

    private final KvClient client;
    private final Supplier<ClosedLoop> loops;
    private final ExecutorService runner = Executors.newSingleThreadExecutor();
    private final List<CompletableFuture<Phase>> phases = new ArrayList<>();
    private Optional<ClosedLoop> running = Optional.empty();

    PhasedLoad(List<String> endpoints, int clients, int keys) {
        client = unbatchedClient(endpoints, Duration.ofSeconds(30));
        var target = new KvTarget(List.of(client), 256);
        loops = () -> new ClosedLoop(target.puts(), clients, keys);
    }

    /** A client that sends each request in a call of its own. */
    static KvClient unbatchedClient(List<String> endpoints, Duration timeout) {
        var options = RequestOptions.defaults().withTimeout(timeout);
        return KvClient.builder()
                .endpoints(endpoints)
                .options(options)
                .batching(Batching.NEVER)
                .build();
    }

    /** Ends the phase that runs. The next begins when its last request is answered. */
    void begin(String name) {
        running.ifPresent(ClosedLoop::stop);
        ClosedLoop loop = loops.get();
        running = Optional.of(loop);
        phases.add(CompletableFuture.supplyAsync(() -> run(name, loop), runner));
    }

    /** Begins a phase, and returns after so many seconds. */
    void run(String name, int seconds) throws InterruptedException {
        begin(name);
        Scenario.sleep(seconds);
    }

    private static Phase run(String name, ClosedLoop loop) {
        try {
            return Phase.of(name, loop.run(0, PHASE_NANOS_MAX));
        } catch (InterruptedException interrupted) {
            throw new AssertionError("nobody interrupts this", interrupted);
        }
    }

    /** Ends the load, and returns all its phases. */
    List<Phase> end() {
        running.ifPresent(ClosedLoop::stop);
        try (client;
                runner) {
            return phases.stream().map(CompletableFuture::join).toList();
        }
    }
}
