package io.quorate.deploy.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** etcd's Java client over three members, while their leaders are killed. */
@Timeout(600)
@EmbeddedNodes
class JetcdIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final int KILLS = 3;

    private final AtomicBoolean isOver = new AtomicBoolean();

    /** Counts the turns that contenders have had, and checks that no two overlap. */
    private static final class Turns {
        final AtomicInteger inside = new AtomicInteger();
        final AtomicInteger count = new AtomicInteger();

        void take(Callable<?> work) throws Exception {
            assertEquals(1, inside.incrementAndGet());
            work.call();
            count.incrementAndGet();
            assertEquals(0, inside.decrementAndGet());
        }
    }

    private static ByteSequence text(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static List<Long> revisionsOf(WatchResponse response) {
        return response.getEvents().stream()
                .map(event -> event.getKeyValue().getModRevision())
                .toList();
    }

    /**
     * Watches all keys. jetcd resumes a watch after a member's death, except if it wrote to the
     * dead connection first. gRPC then reports UNKNOWN, "channel closed", and the caller must
     * resume.
     */
    private static void watch(Client client, long first, List<Long> revisions) {
        long next = revisions.isEmpty() ? first : revisions.getLast() + 1;
        var everything = WatchOption.builder().withRange(text("\0")).withRevision(next).build();
        var _ =
                client.getWatchClient()
                        .watch(
                                text("\0"),
                                everything,
                                response -> revisions.addAll(revisionsOf(response)),
                                failure -> {
                                    if (failure.getCause() instanceof ClosedChannelException)
                                        watch(client, first, revisions);
                                });
    }

    /** Each of these calls may be repeated. */
    private static <T> T done(Supplier<CompletableFuture<T>> call) throws Exception {
        for (long start = System.nanoTime(); ; ) {
            try {
                return call.get().get();
            } catch (ExecutionException failed) {
                if (System.nanoTime() - start > DEADLINE.toNanos()) throw failed;
            }
        }
    }

    private Void lock(Client client, Turns turns) throws Exception {
        long lease = done(() -> client.getLeaseClient().grant(3_600)).getID();
        while (!isOver.get()) {
            ByteSequence key =
                    done(() -> client.getLockClient().lock(text("lock"), lease)).getKey();
            turns.take(() -> done(() -> client.getKVClient().put(text("work"), key)));
            done(() -> client.getLockClient().unlock(key));
        }
        return null;
    }

    private Void campaign(Client client, Turns turns) throws Exception {
        long lease = done(() -> client.getLeaseClient().grant(3_600)).getID();
        var elections = client.getElectionClient();
        while (!isOver.get()) {
            var leader =
                    done(() -> elections.campaign(text("election"), lease, text("new")))
                            .getLeader();
            turns.take(() -> {
                done(() -> elections.proclaim(leader, text("of " + lease)));
                assertEquals(
                        text("of " + lease),
                        done(() -> elections.leader(text("election"))).getKv().getValue());
                return null;
            });
            done(() -> elections.resign(leader));
        }
        return null;
    }

    @Test
    void noEventIsLostOrRepeatedAndLocksAndElectionsHold() throws Exception {
        List<Long> revisions = new CopyOnWriteArrayList<>();
        var locks = new Turns();
        var terms = new Turns();
        try (var cluster = LocalCluster.started("jetcd", 3);
                var client =
                        Client.builder()
                                .endpoints(
                                        cluster.nodes().stream()
                                                .map(node -> "http://" + node.clientAddress())
                                                .toArray(String[]::new))
                                .build();
                var threads = Executors.newCachedThreadPool()) {
            long first =
                    done(() -> client.getKVClient().put(text("first"), text("v")))
                            .getHeader()
                            .getRevision();
            watch(client, first, revisions);
            List<Future<Void>> contenders = new ArrayList<>();
            try {
                for (int i = 0; i < 2; i++) {
                    contenders.add(threads.submit(() -> lock(client, locks)));
                    contenders.add(threads.submit(() -> campaign(client, terms)));
                }
                for (int kill = 0; kill <= KILLS; kill++) {
                    if (kill > 0) cluster.killAndRestartLeader();
                    int locked = locks.count.get();
                    int elected = terms.count.get();
                    cluster.awaitLeader()
                            .await(
                                    DEADLINE,
                                    "serves more turns",
                                    () ->
                                            (locks.count.get() > locked + 10
                                                            && terms.count.get() > elected + 10)
                                                    || contenders.stream()
                                                            .anyMatch(Future::isDone));
                }
                isOver.set(true);
                for (Future<Void> contender : contenders) contender.get();
            } finally {
                threads.shutdownNow();
            }
            long last =
                    done(() -> client.getKVClient().put(text("last"), text("v")))
                            .getHeader()
                            .getRevision();
            cluster.awaitLeader()
                    .await(DEADLINE, "has sent all events", () -> revisions.contains(last));
            assertEquals(LongStream.rangeClosed(first, last).boxed().toList(), revisions);
        }
    }
}
