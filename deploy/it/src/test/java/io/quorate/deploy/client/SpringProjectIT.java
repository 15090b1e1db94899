package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.deploy.container.Docker;
import io.quorate.deploy.container.Image;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.OutsideProject;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.testkit.QuorateCluster;
import io.quorate.testkit.process.Orphans;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A Spring Boot application outside the checkout, with one dependency and two lines of settings. It
 * runs without Actuator, on the libraries that its Spring Boot manages, which are older than ours.
 * The same run of Maven tests it with Actuator, jasypt and {@code @ServiceConnection}.
 */
@EmbeddedNodes
@Timeout(900)
final class SpringProjectIT {

    private static final Bytes COLOUR = Bytes.utf8("config/shop/shop/colour");

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"3.5.0, true", "4.2.1, false"})
    void itSeesAChangedPropertyWithoutARestart(String boot, boolean hasJasypt)
            throws IOException, InterruptedException {
        Path project = copy(boot);
        // TLS is where the client reaches deepest into gRPC.
        try (var cluster = QuorateCluster.ofOneWithTls()) {
            test(project, hasJasypt, cluster);
            KvClient client = cluster.client();
            client.delete(Bytes.utf8("seen"));
            client.put(COLOUR, Bytes.utf8("red"));
            Path settings = project.resolve("target/classes/application.yml");
            assertEquals(2, Files.readAllLines(settings).size());
            Files.writeString(
                    settings,
                    Files.readString(settings).replace("ENDPOINTS", cluster.endpoints().get(0)));

            Process shop = start(project, cluster.tlsDirectory());
            try {
                awaitSeen("red", client, shop);
                // A later event would bring it too, but the bean must have it when it is made.
                KeyValue seen = client.get(Bytes.utf8("seen")).kv().orElseThrow();
                assertEquals(1, seen.version());
                client.put(COLOUR, Bytes.utf8("blue"));
                awaitSeen("blue", client, shop);
                client.delete(COLOUR);
                awaitSeen("none", client, shop);
                shop.getOutputStream().close();
                assertEquals(0, shop.waitFor());
            } finally {
                shop.destroyForcibly();
                System.out.println(Files.readString(directory.resolve("shop.log")));
            }
        }
    }

    @Test
    void anOlderSpringBootIsRefusedByName() throws IOException, InterruptedException {
        Path project = copy("3.4.0");
        build(project, "compile");
        Process shop = start(project, directory);
        shop.getOutputStream().close();
        assertEquals(1, shop.waitFor());
        String said = Files.readString(directory.resolve("shop.log"));
        assertTrue(
                said.contains("needs Spring Boot 3.5 or later, but this is Spring Boot 3.4.0"),
                said);
    }

    /** Maven takes no property for the version of a parent. */
    private Path copy(String boot) throws IOException {
        Path project = OutsideProject.copy("spring-project", directory);
        Path pom = project.resolve("pom.xml");
        String version = "<version>" + boot + "</version>";
        Files.writeString(pom, Files.readString(pom).replaceFirst("<version>.*", version));
        return project;
    }

    private static void test(Path project, boolean hasJasypt, QuorateCluster cluster)
            throws IOException {
        boolean hasDocker = Docker.isAvailable();
        RequiredTools.expect(hasDocker, "a Docker engine (deploy/ci/docker-engine.sh)");
        String output =
                build(
                        project,
                        "-Djasypt=" + hasJasypt,
                        hasDocker ? "-Dimage=" + Image.tag() : "-Dtest=ShopLibrariesTests",
                        "-Dcluster.endpoint=" + cluster.endpoints().get(0),
                        "-Dcluster.tls=" + cluster.tlsDirectory(),
                        "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                        "test");
        assertTrue(
                output.contains(
                        "Tests run: %d, Failures: 0, Errors: 0, Skipped: %d\n"
                                .formatted(hasDocker ? 3 : 2, hasJasypt ? 0 : 1)),
                output);
    }

    /** Also writes the application's class path to a file. */
    private static String build(Path project, String... arguments) throws IOException {
        Stream<String> always =
                Stream.of(
                        "-DincludeScope=runtime",
                        "-Dmdep.outputFile=" + project.resolve("class-path"),
                        "dependency:build-classpath");
        return OutsideProject.build(
                project, Stream.concat(always, Stream.of(arguments)).toArray(String[]::new));
    }

    private Process start(Path project, Path tls) throws IOException {
        Path jdk = JavaSeventeenIT.clientsJdk().orElse(Path.of(System.getProperty("java.home")));
        var builder =
                new ProcessBuilder(
                                jdk.resolve("bin/java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                "target/classes:" + Files.readString(project.resolve("class-path")),
                                "example.Shop")
                        .directory(project.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("shop.log").toFile());
        builder.environment().put("QUORATE_TLS_DIRECTORY", tls.toString());
        builder.environment().put("QUORATE_TIMEOUT", "60s"); // for a busy machine
        Process shop = builder.start();
        Orphans.watch(shop);
        return shop;
    }

    private static void awaitSeen(String colour, KvClient client, Process shop) {
        Eventually.holds(() -> {
            if (!shop.isAlive()) throw new IllegalStateException("the shop has ended");
            Optional<String> seen =
                    client.get(Bytes.utf8("seen")).kv().flatMap(kv -> kv.value().text());
            assertEquals(Optional.of(colour), seen);
        });
    }
}
