package io.quorate.deploy.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Standby;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.Transcripts;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the drill of docs/operators/standby.md, with a writer on site east. */
@RunsAlone
@WithDocker
@Timeout(900)
class StandbyDrillIT {
    private static final Duration DEADLINE = Duration.ofMinutes(3);

    private static final Pattern BLOCK = Pattern.compile("(?s)```console\n.*?```");
    private static final String VARYING = "\\d+\\.\\ds|(revision|entry|stay: default) \\d+";

    private final Map<String, String> variables = new TreeMap<>();
    private final List<String> endpoints = new ArrayList<>();
    private final Deque<String> blocks = new ArrayDeque<>();

    @BeforeEach
    void readPage() throws IOException {
        variables.put("COMPOSE_FILE", Image.CONTEXT.resolve("compose/two-sites.yml").toString());
        variables.put("COMPOSE_PROJECT_NAME", "quorate-" + Image.VERSION + "-drill");
        variables.put("QUORATE_VERSION", Image.tag().split(":", -1)[1]);
        for (int i = 1; i <= 6; i++) {
            int port = FreePorts.take();
            endpoints.add("127.0.0.1:" + port);
            variables.put("QUORATE_CLIENT_PORT_" + i, Integer.toString(port));
            variables.put("QUORATE_HTTP_PORT_" + i, Integer.toString(FreePorts.take()));
        }
        String page = Files.readString(Distribution.project().resolve("docs/operators/standby.md"));
        BLOCK.matcher(page).results().map(MatchResult::group).forEach(blocks::add);
    }

    @AfterEach
    void removeContainers() {
        String down = "docker-compose --profile failback down --volumes --timeout 1";
        Docker.run(variables, List.of(down.split(" ")));
    }

    @Test
    void theDrillGoesAsThePageSays() throws IOException {
        try (var east = LongTimeoutClient.of(String.join(",", endpoints.subList(0, 3)));
                var west = LongTimeoutClient.of(String.join(",", endpoints.subList(3, 6)))) {
            run("member add");
            awaitLag(west, "west");
            run("standby status");
            run("switchover west");
            awaitLag(west, "east");
            run("switchover east");
            awaitLag(west, "west");
            promoteUnderLoad(east, west);
            run("start e1");
            endpoints.subList(0, 3).forEach(StandbyDrillIT::assertNoWriteUntilFenced);
            run("member add");
            awaitLag(west, "east");
            run("switchover east");
        }
        assertEquals(List.of(), List.copyOf(blocks));
    }

    private void promoteUnderLoad(KvClient east, KvClient west) throws IOException {
        Map<Bytes, Long> acknowledgedNanos = new ConcurrentHashMap<>();
        var writer = Executors.newSingleThreadScheduledExecutor();
        var keys = new AtomicInteger();
        Runnable put =
                () -> {
                    Bytes key = Bytes.utf8("load/" + keys.incrementAndGet());
                    east.put(key, key);
                    acknowledgedNanos.put(key, System.nanoTime());
                };
        try {
            var _ = writer.scheduleWithFixedDelay(put, 0, 20, TimeUnit.MILLISECONDS);
            long coveredNanos =
                    Eventually.get(() -> {
                        long covered = System.nanoTime() - awaitLag(west, "west").toNanos();
                        long older =
                                acknowledgedNanos.values().stream()
                                        .filter(nanos -> nanos - covered < 0)
                                        .count();
                        assertTrue(older >= 100, older + " writes are older than the lag");
                        return covered;
                    });

            run("standby promote");

            long lastNanos = Collections.max(acknowledgedNanos.values());
            System.out.printf(
                    "site west has served %.1f s after the last write of site east%n",
                    (System.nanoTime() - lastNanos) / 1e9);
            acknowledgedNanos.values().removeIf(nanos -> nanos - coveredNanos >= 0);
        } finally {
            writer.shutdownNow();
        }
        for (Bytes key : acknowledgedNanos.keySet())
            assertTrue(west.get(key).kv().isPresent(), () -> key + " is older than the lag");
    }

    /** A new client knows no epoch, so only the site itself can refuse it. */
    private static void assertNoWriteUntilFenced(String endpoint) {
        await(
                endpoint + " is fenced",
                () -> {
                    ProgramResult put =
                            InProcessKvctl.kvctl(endpoint, "put", "k", "v", "--timeout=1s");
                    assertNotEquals(0, put.exitCode(), put::toString);
                    return put.err().contains("site west was promoted without it");
                });
    }

    /** Runs the next block, which must have some words, with the image and the tools of tests. */
    private void run(String words) throws IOException {
        String block = blocks.remove();
        assertTrue(block.contains(words), block);
        String adapted =
                block.replace("--build", "--no-build")
                        .replace("docker compose exec", "docker-compose exec -T")
                        .replaceAll("docker compose (.*)", "docker-compose $1 >/dev/null 2>&1");
        Transcripts.check(adapted, Distribution.project(), variables, VARYING);
    }

    /** Waits until all three members of a standby site are up, and it has caught up. */
    private static Duration awaitLag(KvClient client, String name) {
        List<Duration> found = new ArrayList<>();
        await(
                "site " + name + " has caught up",
                () ->
                        client.standby()
                                .status()
                                .site(name)
                                .filter(StandbyDrillIT::isUp)
                                .flatMap(TwoSites::lag)
                                .filter(lag -> lag.toSeconds() < 2)
                                .map(found::add)
                                .isPresent());
        return found.getFirst();
    }

    private static boolean isUp(Standby.Site site) {
        return site.members().stream().filter(it -> it.state() == Standby.State.UP).count() == 3;
    }

    private static void await(String what, BooleanSupplier condition) {
        assertTrue(
                Polling.within(DEADLINE, condition), () -> "not within " + DEADLINE + ": " + what);
    }
}
