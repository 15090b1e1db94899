package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A Spring Boot application outside the checkout, with one dependency and two lines of settings. It
 * has no Actuator, and runs on the gRPC and protobuf that Spring Boot manages, which are older than
 * ours. The same run of Maven tests {@code @ServiceConnection}.
 */
@EmbeddedNodes
@Timeout(900)
final class SpringProjectIT {

    private static final Bytes COLOUR = Bytes.utf8("config/shop/shop/colour");

    @TempDir private Path directory;

    @Test
    void itSeesAChangedPropertyWithoutARestart() throws IOException, InterruptedException {
        Path project = OutsideProject.copy("spring-project", directory);
        build(project);
        // TLS is where the client reaches deepest into gRPC.
        try (var cluster = QuorateCluster.ofOneWithTls()) {
            KvClient client = cluster.client();
            client.put(COLOUR, Bytes.utf8("red"));
            Path settings = project.resolve("target/classes/application.yml");
            assertEquals(2, Files.readAllLines(settings).size());
            Files.writeString(
                    settings,
                    Files.readString(settings).replace("ENDPOINTS", cluster.endpoints().get(0)));

            Process shop = start(project, cluster.tlsDirectory());
            try {
                awaitSeen("red", client, shop);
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

    private static void build(Path project) throws IOException {
        boolean hasDocker = Docker.isAvailable();
        RequiredTools.expect(hasDocker, "a Docker engine (deploy/ci/docker-engine.sh)");
        String output =
                OutsideProject.build(
                        project,
                        hasDocker ? "-Dimage=" + Image.tag() : "-DskipTests",
                        "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                        "-DincludeScope=runtime",
                        "-Dmdep.outputFile=" + project.resolve("class-path"),
                        "test",
                        "dependency:build-classpath");
        assertEquals(
                hasDocker,
                output.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"),
                output);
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
        Eventually.holds(
                () -> {
                    if (!shop.isAlive()) throw new IllegalStateException("the shop has ended");
                    Optional<String> seen =
                            client.get(Bytes.utf8("seen")).kv().flatMap(kv -> kv.value().text());
                    assertEquals(Optional.of(colour), seen);
                });
    }
}
