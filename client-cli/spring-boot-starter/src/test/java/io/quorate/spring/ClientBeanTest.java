package io.quorate.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.testkit.QuorateCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The client that an application gets from its settings, with its health and its metrics. */
@Tag("slow")
@Timeout(240)
final class ClientBeanTest {

    private static final Bytes KEY = Bytes.utf8("greeting");
    private static final String HEALTH = "quorateHealthIndicator";
    private static final String PATIENT = "quorate.timeout=30s";

    @TempDir private Path directory;

    private static Status health(ApplicationContext shop) {
        return shop.getBean(HEALTH, HealthIndicator.class).health().getStatus();
    }

    @Test
    void theClientHasItsSettingsAndMetricsAndEndsWithTheContext() {
        try (var cluster = QuorateCluster.ofOne()) {
            cluster.client().keyspaces().create("shop", KeyspaceLimits.NONE);
            String endpoints = "quorate.endpoints=" + cluster.endpoints().get(0);
            KvClient client;
            try (var shop = Shop.start(endpoints, "quorate.keyspace=shop", PATIENT)) {
                client = shop.getBean(KvClient.class);
                client.put(KEY, Bytes.utf8("hello"));
                assertTrue(cluster.client().keyspace("shop").get(KEY).kv().isPresent());
                assertEquals(Duration.ofSeconds(30).toNanos(), client.options().timeoutNanos());
                var calls = shop.getBean(MeterRegistry.class).get("quorate.client.calls");
                assertEquals(1, calls.tag("verb", "kv.put").timer().count());
                assertEquals(Status.UP, health(shop));
            }
            assertThrows(KvException.class, () -> client.get(KEY));
            try (var shop = Shop.start(endpoints, "management.health.quorate.enabled=false")) {
                assertFalse(shop.containsBean(HEALTH));
            }
        }
    }

    @Test
    void aMemberWithoutAQuorumIsDown() {
        try (var cluster = QuorateCluster.ofThree()) {
            cluster.kill(2);
            cluster.kill(3);
            String endpoints = "quorate.endpoints=" + String.join(",", cluster.endpoints());
            try (var shop = Shop.start(endpoints, "quorate.timeout=1s")) {
                // A leader may still read until its lease ends.
                long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
                while (!health(shop).equals(Status.DOWN)) assertTrue(System.nanoTime() - end < 0);
            }
        }
    }

    @Test
    void eachKindOfCredentialsNamesItsUser() throws IOException {
        try (var cluster = QuorateCluster.ofOneWithUsers()) {
            cluster.client().users().add("shop", "open sesame", List.of());
            String key = cluster.client().users().createKey("shop", "first").secret();
            Path keyFile = Files.writeString(directory.resolve("key"), key + "\n");
            Path passwordFile = Files.writeString(directory.resolve("password"), "open sesame\n");
            Files.copy(cluster.tlsDirectory().resolve("ca.crt"), directory.resolve("ca.crt"));
            String at = "quorate.endpoints=" + cluster.endpoints().get(0);
            String tls = "quorate.tls-directory=" + directory;
            String user = "quorate.user=shop";

            assertUser("root", at, PATIENT, "quorate.tls-directory=" + cluster.tlsDirectory());
            assertUser("shop", at, PATIENT, tls, user, "quorate.password=open sesame");
            assertUser("shop", at, PATIENT, tls, user, "quorate.password-file=" + passwordFile);
            assertUser("shop", at, PATIENT, tls, "quorate.api-key-file=" + keyFile);
            try (var shop = Shop.start(at, PATIENT, tls, user, "quorate.password=a wrong one")) {
                assertEquals(Status.DOWN, health(shop));
            }
        }
    }

    private static void assertUser(String name, String... settings) {
        try (var shop = Shop.start(settings)) {
            assertEquals(name, shop.getBean(KvClient.class).auth().status().user());
            assertEquals(Status.UP, health(shop));
            assertFalse(shop.getBean(QuorateProperties.class).toString().contains("sesame"));
        }
    }

    @Test
    void wrongSettingsStopTheStartAndSayWhy() {
        try (var cluster = QuorateCluster.ofOne()) {
            String at = "quorate.endpoints=" + cluster.endpoints().get(0);
            Path missing = directory.resolve("missing");
            Shop.assertRefused("set quorate.endpoints");
            Shop.assertRefused("no:port", "quorate.endpoints=no:port");
            Shop.assertRefused("soon", at, "quorate.timeout=soon");
            Shop.assertRefused("goes together", at, "quorate.user=shop");
            Shop.assertRefused("goes together", at, "quorate.password=secret");
            Shop.assertRefused("only one of", at, "quorate.password=a", "quorate.api-key-file=b");
            Shop.assertRefused(missing.toString(), at, "quorate.api-key-file=" + missing);
            Shop.assertRefused(missing.toString(), at, "quorate.tls-directory=" + missing);
        }
    }
}
