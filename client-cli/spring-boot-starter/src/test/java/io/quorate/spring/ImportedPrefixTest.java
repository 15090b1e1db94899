package io.quorate.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.Pipeline;
import io.quorate.fake.TcpProxy;
import io.quorate.testkit.QuorateCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** A prefix in {@code spring.config.import}, on a real node. */
@Tag("slow")
@Timeout(240)
final class ImportedPrefixTest {

    private static final String IMPORT = "spring.config.import=quorate:config/shop/";
    private static final String OPTIONAL = "spring.config.import=optional:quorate:config/shop/";
    private static final String PATIENT = "quorate.timeout=30s";

    private final QuorateCluster cluster = QuorateCluster.ofOne();
    private final KvClient client = cluster.client();
    private final String endpoints = "quorate.endpoints=" + cluster.endpoints().get(0);

    @AfterEach
    void endTheCluster() {
        cluster.close();
    }

    private static Bytes key(String name) {
        return Bytes.utf8("config/shop/" + name);
    }

    private long put(String name, String value) {
        return client.put(key(name), Bytes.utf8(value)).header().revision();
    }

    @Test
    void propertiesFollowTheirKeysUntilTheContextCloses() throws InterruptedException {
        put("cart/size", "3");
        put("quorate.keyspace", "other");
        client.put(key("binary"), Bytes.copyOf(new byte[] {-1}));
        Thread watcher;
        try (var shop = Shop.start(endpoints, PATIENT, IMPORT)) {
            Environment environment = shop.getEnvironment();
            assertEquals("3", environment.getProperty("cart.size"));
            assertNull(environment.getProperty("quorate.keyspace"));
            assertNull(environment.getProperty("binary"));

            put("cart/maxItems", "4");
            assertEquals(Set.of("cart.maxItems"), Shop.nextChange(shop));
            assertEquals(4, Binder.get(environment).bind("cart.max-items", Integer.class).get());

            put("poison", "for the listener");
            assertEquals(Set.of("poison"), Shop.nextChange(shop));
            put("cart/maxItems", "4"); // no change, so no event
            client.delete(key("cart/size"));
            assertEquals(Set.of("cart.size"), Shop.nextChange(shop));
            assertNull(environment.getProperty("cart.size"));

            watcher =
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> thread.getName().equals("quorate:config/shop/"))
                            .findAny()
                            .orElseThrow();
            shop.stop();
            watcher.join(Duration.ofSeconds(60).toMillis());
            assertFalse(watcher.isAlive());
            put("colour", "red");
            shop.start();
            assertEquals(Set.of("colour"), Shop.nextChange(shop));
        }
    }

    @Test
    void theEmptyKeyOfAFolderDoesNotHideItsList() throws InterruptedException {
        for (String empty : List.of("", "consul/", "zookeeper", "cleared", "cleared-too/"))
            put(empty, "");
        put("consul/0", "a");
        put("zookeeper/0", "b");
        try (var shop = Shop.start(endpoints, PATIENT, IMPORT)) {
            Binder binder = Binder.get(shop.getEnvironment());
            var list = Bindable.listOf(String.class);
            assertEquals(List.of("a"), binder.bind("consul", list).get());
            assertEquals(List.of("b"), binder.bind("zookeeper", list).get());
            assertEquals(List.of(), binder.bind("cleared", list).get());

            put("consul/1", "c");
            assertEquals(Set.of("consul.1"), Shop.nextChange(shop));
            assertEquals(List.of("a", "c"), binder.bind("consul", list).get());
            client.delete(key("consul/1"));
            assertEquals(Set.of("consul.1"), Shop.nextChange(shop));
            assertEquals(List.of("a"), binder.bind("consul", list).get());
        }
    }

    @Test
    void aWrapperThatHidesThePropertySourceStaysAndShowsChanges() throws InterruptedException {
        put("colour", "red");
        ApplicationContextInitializer<GenericApplicationContext> wrap =
                context -> {
                    var sources = context.getEnvironment().getPropertySources();
                    String name = "quorate:config/shop/";
                    sources.replace(name, ImportedSourcesTest.shouting(sources.get(name)));
                };
        try (var shop =
                Shop.builder()
                        .initializers(wrap)
                        .run("--" + endpoints, "--" + PATIENT, "--" + IMPORT)) {
            assertEquals("red!", shop.getEnvironment().getProperty("colour"));
            put("colour", "blue");
            assertEquals(Set.of("colour"), Shop.nextChange(shop));
            assertEquals("blue!", shop.getEnvironment().getProperty("colour"));
        }
    }

    @Test
    void changesThatWereCompactedDuringALostConnectionArrive() throws InterruptedException {
        put("gone", "soon");
        var targets = new AtomicReference<>(cluster.endpoints());
        try (var proxy = TcpProxy.routing(targets::get);
                var shop = Shop.start("quorate.endpoints=" + proxy.address(), PATIENT, IMPORT)) {
            put("colour", "red");
            assertEquals(Set.of("colour"), Shop.nextChange(shop));

            targets.set(List.of());
            cluster.restart(1);
            client.delete(key("gone"));
            put("colour", "green");
            client.history().compact(put("colour", "blue"));
            assertEquals("red", shop.getEnvironment().getProperty("colour"));
            targets.set(cluster.endpoints());

            assertEquals(Set.of("colour", "gone"), Shop.nextChange(shop));
            assertEquals("blue", shop.getEnvironment().getProperty("colour"));
            put("size", "3");
            assertEquals(Set.of("size"), Shop.nextChange(shop));
        }
    }

    @Test
    void onlyAnOptionalPrefixMayComeAfterTheStart() throws InterruptedException {
        put("colour", "red");
        cluster.stop(1);
        Shop.assertRefused(
                "Cannot read quorate:config/shop/", endpoints, "quorate.timeout=1s", IMPORT);
        try (var shop = Shop.start(endpoints, "quorate.timeout=1s", OPTIONAL)) {
            assertNull(shop.getEnvironment().getProperty("colour"));
            cluster.restart(1);
            assertEquals(Set.of("colour"), Shop.nextChange(shop));
        }
    }

    @Test
    void aRefreshWhileTheClusterIsAwayKeepsTheValues() throws InterruptedException {
        put("colour", "red");
        SpringApplication application = Shop.builder().build();
        String[] settings = {"--" + endpoints, "--" + PATIENT, "--" + OPTIONAL};
        try (var shop = application.run(settings)) {
            var targets = shop.getEnvironment().getPropertySources();
            cluster.stop(1);

            // These are the steps of Spring Cloud's ConfigDataContextRefresher.
            var fresh = new StandardEnvironment();
            fresh.getPropertySources().addFirst(targets.get("commandLineArgs"));
            ConfigDataEnvironmentPostProcessor.applyTo(fresh);
            new PrefixReader.ForBoot4(Supplier::get).postProcessEnvironment(fresh, application);
            String name = "quorate:config/shop/";
            targets.replace(name, fresh.getPropertySources().get(name));
            assertEquals("red", shop.getEnvironment().getProperty("colour"));

            cluster.restart(1);
            put("colour", "green");
            assertEquals(Set.of("colour"), Shop.nextChange(shop));
            assertEquals("green", shop.getEnvironment().getProperty("colour"));
        }
        put("colour", "blue");
        try (var again = application.run(settings)) {
            assertEquals("blue", again.getEnvironment().getProperty("colour"));
        }
    }

    @Test
    void aPrefixOverridesItsFileAndComesFromTheKeyspaceOfTheProfile(@TempDir Path files)
            throws IOException {
        client.keyspaces().create("live", KeyspaceLimits.NONE);
        put("colour", "of the default keyspace");
        client.keyspace("live").put(key("colour"), Bytes.utf8("live"));
        Files.write(
                files.resolve("application.properties"),
                List.of(endpoints, PATIENT, IMPORT, "colour=of the file"));
        Files.writeString(files.resolve("application-live.properties"), "quorate.keyspace=live");
        try (var shop =
                Shop.start(
                        "spring.config.location=" + files + "/", "spring.profiles.active=live")) {
            assertEquals("live", shop.getEnvironment().getProperty("colour"));
        }
    }

    @Test
    void aBeanCanNameTheClusterOfTheTestKit() throws InterruptedException {
        put("colour", "red");
        try (var shop =
                Shop.builder()
                        .initializers((GenericApplicationContext context) ->
                                context.registerBean(
                                        QuorateConnectionDetails.class,
                                        () -> cluster::clientBuilder))
                        .run("--" + OPTIONAL)) {
            assertEquals(Set.of("colour"), Shop.nextChange(shop));
        }
    }

    @Test
    void aWrongImportStopsTheStart() {
        Shop.assertRefused("set quorate.endpoints", IMPORT);
        Shop.assertRefused("ends with a slash", endpoints, "spring.config.import=quorate:config");
        Shop.assertRefused("ends with a slash", endpoints, "spring.config.import=quorate:");
        Shop.assertRefused("nowhere", endpoints, PATIENT, "quorate.keyspace=nowhere", IMPORT);
        try (Pipeline pipeline = client.pipeline()) {
            for (int i = 0; i <= PrefixProperties.KEYS_MAX; i++) {
                var _ = pipeline.put(key("k" + i), Bytes.EMPTY);
            }
        }
        Shop.assertRefused("more than 10000 keys", endpoints, PATIENT, IMPORT);
    }
}
