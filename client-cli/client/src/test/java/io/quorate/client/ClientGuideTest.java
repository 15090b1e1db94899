package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ClientInterceptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.instrumentation.grpc.v1_6.GrpcTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.fake.FakeCluster;
import io.quorate.fake.FakeMember;
import io.quorate.fake.OpensslCa;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;

/**
 * The examples of docs/users/client-reference.md compile, run, and are the ones that stand there,
 * in order.
 */
final class ClientGuideTest {

    private final FakeCluster cluster = new FakeCluster(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private KvClient client() {
        return KvClient.builder().endpoints(cluster.addresses()).build();
    }

    private static TxnResult claim(KvClient client, Bytes owner, Bytes me) {
        // begin
        var claim =
                Txn.when(Compare.absent(owner))
                        .then(Txn.put(owner, me))
                        .otherwise(Txn.read(Keys.of(owner)));
        TxnResult result = client.txn(claim);
        // end
        return result;
    }

    @Test
    void aClaimIsGrantedOnce() {
        try (var client = client()) {
            assertTrue(claim(client, Bytes.utf8("owner"), Bytes.utf8("me")).succeeded());
            assertEquals(false, claim(client, Bytes.utf8("owner"), Bytes.utf8("you")).succeeded());
        }
    }

    private static long lend(KvClient client, Bytes owner, Bytes me) {
        // begin
        LeaseResult lease = client.leases().grant(Duration.ofSeconds(30));
        client.put(owner, me, lease.lease()); // goes when the lease ends
        client.leases().keep(lease.lease()); // lasts its whole time from now on
        // end
        return lease.lease();
    }

    @Test
    void aKeyHangsOnALease() {
        try (var client = client()) {
            long lease = lend(client, Bytes.utf8("owner"), Bytes.utf8("me"));
            assertEquals(lease, client.get(Bytes.utf8("owner")).kv().orElseThrow().lease());
        }
    }

    private void hold(KvClient client, Bytes address, Bytes me) {
        // begin
        try (HeldLease lease = client.leases().hold(Duration.ofSeconds(10))) {
            client.put(address, me, lease.id()); // there while this process runs
            lease.lost().thenAccept(why -> stopWork()); // if the lease may have ended
            work();
        } // ends the lease, and removes the key
        // end
    }

    private void work() {
        assertEquals(1, cluster.leaseCount());
        assertEquals(1, cluster.keyCount());
    }

    private static void stopWork() {
        throw new IllegalStateException("the lease is held");
    }

    @Test
    void aKeyLastsAsLongAsTheWork() {
        try (var client = client()) {
            hold(client, Bytes.utf8("address"), Bytes.utf8("me"));
            assertEquals(0, cluster.keyCount());
        }
    }

    /** Runs against real servers alone: that a client is known is theirs to say. */
    static TxnResult once(KvClient client, Txn claim) {
        // begin
        KvClient once = client.exactlyOnce();
        TxnResult result = once.txn(claim); // sent again until it is answered, and done once
        // end
        return result;
    }

    private static Bytes key(int i) {
        return Bytes.utf8("k" + i);
    }

    private static Bytes value(int i) {
        return Bytes.utf8("v" + i);
    }

    private static void publish(
            KvClient client,
            Bytes users,
            Flow.Subscriber<WatchUpdate> changes,
            Flow.Subscriber<RangePage> pages) {
        // begin
        client.watchPublisher(WatchQuery.prefix(users)).subscribe(changes); // a Flow.Subscriber
        client.pagesPublisher(RangeQuery.prefix(users)).subscribe(pages); // another one
        // end
    }

    @Test
    void subscribersSeeTheChangesAndThePages() throws InterruptedException {
        try (var client = client()) {
            Bytes users = Bytes.utf8("user/");
            var changes = new FlowReader<WatchUpdate>();
            var pages = new FlowReader<RangePage>();
            publish(client, users, changes, pages);
            changes.next();
            pages.next();
            assertInstanceOf(WatchUpdate.class, changes.requested());
            assertInstanceOf(RangePage.class, pages.requested());
        }
    }

    private static KvClient.Builder count(List<String> endpoints, MeterRegistry registry) {
        // begin
        var builder =
                KvClient.builder().endpoints(endpoints).metrics(new MicrometerMetrics(registry));
        // end
        return builder;
    }

    @Test
    void callsAreCounted() {
        var registry = new SimpleMeterRegistry();
        try (var client = count(cluster.addresses(), registry).build()) {
            client.put(key(1), value(1));
            assertEquals(1, registry.get("quorate.client.calls").timer().count());
        }
    }

    private static KvClient.Builder trace(List<String> endpoints, OpenTelemetry openTelemetry) {
        // begin
        ClientInterceptor tracing = GrpcTelemetry.create(openTelemetry).createClientInterceptor();
        var traced = KvClient.builder().endpoints(endpoints).interceptors(tracing);
        // end
        return traced;
    }

    @Test
    void aCallIsASpanBelowTheCurrentOne() {
        var spans = InMemorySpanExporter.create();
        try (var tracers =
                        SdkTracerProvider.builder()
                                .addSpanProcessor(SimpleSpanProcessor.create(spans))
                                .build();
                var telemetry = OpenTelemetrySdk.builder().setTracerProvider(tracers).build();
                var client = trace(cluster.addresses(), telemetry).build()) {
            Span current = telemetry.getTracer("test").spanBuilder("work").startSpan();
            try (Scope work = current.makeCurrent()) {
                client.put(key(1), value(1));
            }
            SpanData put = spans.getFinishedSpanItems().get(0);
            assertEquals("quorate.v1.Kv/Put", put.getName());
            assertEquals(current.getSpanContext().getSpanId(), put.getParentSpanId());
        }
    }

    @Test
    void aClientWithTlsReachesMembersThatDemandIt(@TempDir Path files) throws IOException {
        Path directory = new OpensslCa(files).issue("both", "IP:127.0.0.1");
        for (FakeMember member : cluster.members()) member.demandTls(directory);
        List<String> endpoints = cluster.addresses();
        // begin
        Tls tls = Tls.fromDirectory(directory); // ca.crt, tls.crt and tls.key
        var secured = KvClient.builder().endpoints(endpoints).tls(tls);
        // end
        var patient = RequestOptions.defaults().withTimeout(Duration.ofMinutes(1));
        try (var client = secured.options(patient).build()) {
            assertEquals(1, client.put(key(1), value(1)).header().revision());
        }
    }

    @Test
    void theExamplesOfTheGuideAreThese() throws IOException {
        String source =
                Files.readString(Path.of("src/test/java/io/quorate/client/ClientGuideTest.java"));
        List<String> compiled = between(source, "// begin\n", "// end\n");
        assertEquals(8, compiled.size());
        String guide = Files.readString(Path.of("../../docs/users/client-reference.md"));
        assertEquals(compiled, between(guide, "```java\n", "```\n"));
    }

    /**
     * What stands between two marks, each time that it does, without white space that is layout.
     */
    private static List<String> between(String text, String begin, String end) {
        List<String> found = new ArrayList<>();
        for (String part : text.split(begin, -1)) {
            found.add(part.split(end, 2)[0].strip().replaceAll("\\s+", " "));
        }
        return found.subList(1, found.size());
    }
}
