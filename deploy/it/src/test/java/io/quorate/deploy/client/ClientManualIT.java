package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.GetResult;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyValue;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.Pipeline;
import io.quorate.client.PutResult;
import io.quorate.client.RangeQuery;
import io.quorate.client.RequestOptions;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.testkit.QuorateCluster;
import io.quorate.testkit.QuorateExtension;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The examples of docs/users/client.md compile, run on a cluster of the test kit, and are the ones
 * that stand there, in order.
 */
@Timeout(240)
final class ClientManualIT {

    private static final Bytes PREFIX = Bytes.utf8("setting/");
    private static final Bytes COLOUR = Bytes.utf8("setting/colour");

    private static String first(List<String> endpoints) {
        // begin
        var options = RequestOptions.defaults().withTimeout(Duration.ofSeconds(10));
        try (var client = KvClient.builder().endpoints(endpoints).options(options).build()) {
            PutResult stored = client.put(Bytes.utf8("greeting"), Bytes.utf8("hello"));
            Optional<KeyValue> found = client.get(Bytes.utf8("greeting")).kv();
            String text = found.flatMap(kv -> kv.value().text()).orElse("nothing");
            return text + " at revision " + stored.header().revision();
        }
        // end
    }

    private static String pay(KvClient client, Bytes order, Bytes paid) {
        // begin
        try {
            client.exactlyOnce().put(order, paid);
            return "Paid.";
        } catch (NotDoneException why) {
            return why.isRetryable() ? "Not paid. Try again." : "Not paid: " + why.reason();
        } catch (OutcomeUnknownException lost) {
            return "It may be paid by now, or in a moment. Do not pay again.";
        }
        // end
    }

    private static String show(KvClient client, Optional<String> cookie, Bytes name, Bytes value) {
        // begin
        Session session = client.session(cookie.map(Token::parse).orElse(Token.NONE));
        session.put(name, value);
        GetResult shown = session.get(name); // from the nearest member that has the put
        String nextCookie = session.token().toString();
        // end
        assertEquals(Optional.of(value), shown.kv().map(KeyValue::value));
        return nextCookie;
    }

    private static void report(KvClient client, Bytes report, Bytes content) {
        // begin
        Bytes job = Bytes.utf8("nightly report");
        Optional<HeldLock> free = client.locks().tryLock(job, Duration.ofSeconds(1));
        if (free.isEmpty()) return; // another server does it
        try (HeldLock lock = free.get()) {
            lock.lost().thenAccept(why -> stopWork());
            lock.fenced().put(report, content);
        }
        // end
    }

    private static void stopWork() {
        throw new IllegalStateException("the lock is held");
    }

    private static Optional<KeyValue> cached(KvClient client, Bytes prefix, Bytes colour) {
        // begin
        try (KvCache cache = client.cache(prefix, Duration.ofSeconds(2), 64 << 20)) {
            cache.session().put(colour, Bytes.utf8("red"));
            return cache.get(colour).kv(); // from memory, once the change has arrived
        }
        // end
    }

    private static CompletableFuture<GetResult> load(KvClient client) {
        // begin
        CompletableFuture<GetResult> last;
        try (Pipeline pipeline = client.pipeline()) {
            for (int i = 0; i < 100_000; i++) pipeline.put(key(i), value(i));
            last = pipeline.get(key(99_999)); // sees the put before it
        } // waits for all of them, and throws if a put has failed
        // end
        return last;
    }

    private static Bytes key(int i) {
        return Bytes.utf8("k" + i);
    }

    private static Bytes value(int i) {
        return Bytes.utf8("v" + i);
    }

    @Nested
    // begin
    @ExtendWith(QuorateExtension.class)
    final class GreetingTests {

        @Test
        void aGreetingOutlivesTheLeader(QuorateCluster cluster) {
            KvClient client = cluster.client();
            client.put(Bytes.utf8("greeting"), Bytes.utf8("hello"));
            cluster.kill(cluster.leader());
            assertTrue(client.get(Bytes.utf8("greeting")).kv().isPresent());
        }
    }

    // end

    @Nested
    @ExtendWith(QuorateExtension.class)
    final class OnACluster {

        @Test
        void theFirstProgramRuns(QuorateCluster cluster) {
            String said = first(cluster.endpoints());
            assertTrue(said.startsWith("hello at revision "), said);
        }

        @Test
        void aPaymentIsDoneOrRefused(QuorateCluster cluster) {
            Bytes order = Bytes.utf8("order/17");
            assertEquals("Paid.", pay(cluster.client(), order, Bytes.utf8("paid")));
            String refused = pay(cluster.client(), Bytes.EMPTY, Bytes.utf8("paid"));
            assertEquals("Not paid: INVALID", refused);
        }

        @Test
        void aUserSeesWhatHeWroteThroughAnotherServer(QuorateCluster cluster) {
            Bytes name = Bytes.utf8("user/7");
            String cookie = show(cluster.client(), Optional.empty(), name, Bytes.utf8("Ann"));
            for (String endpoint : cluster.endpoints()) {
                try (var server = LongTimeoutClient.of(endpoint)) {
                    Session session = server.session(Token.parse(cookie));
                    assertEquals("Ann", session.get(name).kv().orElseThrow().value().text().get());
                }
            }
            show(cluster.client(), Optional.of(cookie), name, Bytes.utf8("Anna"));
        }

        @Test
        void oneServerWritesTheReport(QuorateCluster cluster) {
            KvClient client = cluster.client();
            Bytes report = Bytes.utf8("report");
            try (var other = client.locks().lock(Bytes.utf8("nightly report"))) {
                assertTrue(other.isHeld());
                report(client, report, Bytes.utf8("mine"));
                assertTrue(client.get(report).kv().isEmpty());
            }
            report(client, report, Bytes.utf8("mine"));
            assertTrue(client.get(report).kv().isPresent());
        }

        @Test
        void theCacheShowsTheWrite(QuorateCluster cluster) {
            assertEquals(
                    Optional.of(Bytes.utf8("red")),
                    cached(cluster.client(), PREFIX, COLOUR).map(KeyValue::value));
        }

        @Test
        void theLoadIsComplete(QuorateCluster cluster) {
            KvClient client = cluster.client();
            var patient = client.with(client.options().withTimeout(Duration.ofMinutes(2)));
            GetResult last = load(patient.exactlyOnce()).join();
            assertEquals(Optional.of(value(99_999)), last.kv().map(KeyValue::value));
            assertEquals(100_000, patient.count(RangeQuery.prefix(Bytes.utf8("k"))).count());
        }
    }

    @Test
    void theExamplesOfTheManualAreThese() throws IOException {
        Path project = Distribution.project();
        Path here = Path.of("deploy/it/src/test/java/io/quorate/deploy/client/ClientManualIT.java");
        List<String> compiled =
                between(Files.readString(project.resolve(here)), "// begin\n", "// end\n");
        assertEquals(7, compiled.size());
        String manual = Files.readString(project.resolve("docs/users/client.md"));
        assertEquals(compiled, between(manual, "```java\n", "```\n"));
    }

    /** What stands between two marks, each time, without white space that is layout. */
    private static List<String> between(String text, String begin, String end) {
        List<String> found = new ArrayList<>();
        for (String part : text.split(begin, -1)) {
            found.add(part.split(end, 2)[0].strip().replaceAll("\\s+", " "));
        }
        return found.subList(1, found.size());
    }
}
