package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.jar.JarFile;
import java.util.stream.Collectors;

/**
 * A program that is a module uses the Java client, with the options that docs/users/client.md
 * names.
 */
@Timeout(240)
@EmbeddedNodes
final class ClientModuleIT {

    /** The libraries of kvctl that the client does not bring. */
    private static final String OF_KVCTL =
            "(quorate-checkers|quorate-etcd-proto|picocli|jline|jackson|fastcsv|HdrHistogram"
                    + "|listenablefuture|j2objc|animal).*";

    private static final String PROGRAM =
            """
            package shop;

            import io.quorate.client.*;
            import java.time.Duration;
            import java.util.List;

            public final class Shop {
                public static void main(String[] endpoints) {
                    var patient = RequestOptions.defaults().withTimeout(Duration.ofMinutes(2));
                    var builder = KvClient.builder().endpoints(List.of(endpoints));
                    try (var client = builder.options(patient).build()) {
                        Bytes key = Bytes.utf8("order");
                        HeldLock lock = client.locks().lock(key);
                        client.delete(lock.fence().key());
                        // The client logs this loss before it tells of it.
                        System.out.println(lock.lost().join().reason());
                    }
                }
            }
            """;

    @Test
    void theClientBringsAtMostTwentyJars() throws IOException {
        String jars = libraries();
        assertTrue(jars.split(File.pathSeparator).length <= 20, jars);
    }

    @Test
    void aModuleUsesTheClient() throws IOException {
        Path directory = Distribution.freshDirectory("client-module");
        Path jdk = Path.of(System.getProperty("java.home"), "bin");
        String module = "module shop { requires io.quorate.client; }";
        String classes = directory.resolve("classes").toString();
        SystemCommands.run(
                jdk.resolve("javac").toString(),
                "--release=17",
                "--module-path=" + libraries(),
                "-d",
                classes,
                Files.writeString(directory.resolve("module-info.java"), module).toString(),
                Files.writeString(directory.resolve("Shop.java"), PROGRAM).toString());
        try (var cluster = LocalCluster.started("client-module-cluster", 1)) {
            cluster.awaitLeader();
            String said =
                    SystemCommands.run(
                            jdk.resolve("java").toString(),
                            "--module-path=" + classes + File.pathSeparator + libraries(),
                            "--add-modules=ALL-MODULE-PATH",
                            "--module=shop/shop.Shop",
                            cluster.endpoints());
            assertTrue(said.lines().anyMatch("LEASE_NOT_FOUND"::equals), said);
        }
    }

    private static String libraries() throws IOException {
        Path lib = Distribution.home().resolve("lib");
        try (var kvctl = new JarFile(lib.resolve("kvctl.jar").toFile())) {
            String jars = kvctl.getManifest().getMainAttributes().getValue("Class-Path");
            return Arrays.stream(jars.split(" "))
                    .filter(jar -> !jar.matches(OF_KVCTL))
                    .map(jar -> lib.resolve(jar).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
