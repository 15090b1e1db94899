package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** What the listener of an election receives. */
@Timeout(60)
final class ObservationTest extends ClientCases {

    private static final Bytes NAME = Bytes.utf8("jobs");
    private static final Bytes FIRST = Bytes.utf8("jobs/1");
    private static final Bytes SECOND = Bytes.utf8("jobs/2");

    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> responses = new LinkedBlockingQueue<>();
    private KvClient client;

    @BeforeEach
    void connect() {
        client = client();
    }

    private Observation observe(Consumer<String> hears) {
        return observe(client, hears);
    }

    private Observation observe(KvClient observer, Consumer<String> hears) {
        return observer.elections()
                .observe(
                        NAME,
                        new ElectionListener() {
                            @Override
                            public void leads(Optional<Leader> leader) {
                                hears.accept(leader.flatMap(who -> who.value().text()).orElse("-"));
                            }

                            @Override
                            public void ended(KvException why) {
                                heard.add("ended");
                            }
                        });
    }

    private void put(Bytes key, String value) {
        client.put(key, Bytes.utf8(value));
    }

    /** A change of the new leader comes before the response that names the new leader. */
    @Test
    void theLatestLeaderIsDeliveredIfAnUpdateOvertakesARead() throws InterruptedException {
        put(FIRST, "one");
        put(SECOND, "two");
        observe(heard::add);
        assertEquals("one", heard.take());
        while (cluster.watchCount() == 0) Thread.onSpinWait();
        cluster.sendLeadersBy(responses::add);
        client.delete(FIRST);
        Runnable namesSecond = responses.take();
        try (Watch watch = client.watch(WatchQuery.key(SECOND))) {
            put(SECOND, "three");
            while (watch.next().isMark()) Thread.onSpinWait();
        }
        cluster.sendLeadersBy(Runnable::run);
        namesSecond.run();
        String last = heard.take();
        while (!last.equals("three")) last = heard.take();
    }

    @Test
    void aSlowListenerReceivesOnlyTheLatest() throws InterruptedException {
        var release = new CountDownLatch(1);
        put(FIRST, "0");
        observe(value -> {
            heard.add(value);
            await(release);
        });
        assertEquals("0", heard.take());
        while (cluster.watchCount() == 0) Thread.onSpinWait();
        cluster.sendLeadersBy(responses::add);
        for (int i = 1; i <= 10; i++) {
            put(FIRST, Integer.toString(i));
            responses.take().run();
        }
        client.get(KEY); // is answered behind the last leader
        cluster.sendLeadersBy(Runnable::run);
        release.countDown();
        responses.forEach(Runnable::run);
        int told = 1;
        while (!heard.take().equals("10")) told++;
        assertTrue(told <= 2, "the listener heard " + told + " of 10 changes");
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns once an observation has begun, and its later reads have timed out repeatedly. */
    private void observeIntoOutage() throws InterruptedException {
        put(FIRST, "one");
        KvClient hasty = withTimeout(client, Duration.ofMillis(100));
        do observe(hasty, heard::add);
        while (heard.take().equals("ended"));
        await(() -> cluster.watchCount() > 0 || !heard.isEmpty());
        cluster.sendLeadersBy(responses::add);
        put(FIRST, "two");
        await(() -> responses.size() > 2 || !heard.isEmpty());
        assertEquals(List.of(), List.copyOf(heard));
    }

    @Test
    void anObservationOutlastsTheTimeoutOfItsReads() throws InterruptedException {
        observeIntoOutage();

        cluster.sendLeadersBy(Runnable::run);

        assertEquals("two", heard.take());
    }

    @Test
    void anObservationEndsWithItsClientDuringAnOutage() throws InterruptedException {
        observeIntoOutage();

        client.close();

        assertEquals("ended", heard.take());
    }

    @Test
    void anObservationThatCannotBeginEndsAtTheTimeout() throws InterruptedException {
        cluster.sendLeadersBy(responses::add);

        observe(withTimeout(client, Duration.ofMillis(50)), heard::add);

        assertEquals("ended", heard.take());
    }

    @Test
    void anObservationGoesOnIfItsWatchCannotBegin() throws InterruptedException {
        put(FIRST, "one");
        cluster.watchRefusal = ErrorReason.NO_LEADER;
        cluster.watchesRefused.set(Integer.MAX_VALUE);
        KvClient hasty = withTimeout(client, Duration.ofMillis(100));
        do observe(hasty, heard::add);
        while (heard.take().equals("ended"));

        put(FIRST, "two");

        assertEquals("two", heard.take());
    }

    @Test
    void aClosedObservationDropsTheLeaderThatWaits() throws InterruptedException {
        var release = new CountDownLatch(1);
        put(FIRST, "one");
        Observation observation =
                observe(value -> {
                    heard.add(value);
                    await(release);
                });
        assertEquals("one", heard.take());
        cluster.sendLeadersBy(responses::add);
        put(FIRST, "two");
        responses.take().run();
        client.get(KEY); // is answered behind the leader

        observation.close();
        release.countDown();

        assertEquals("ended", heard.take());
    }
}
