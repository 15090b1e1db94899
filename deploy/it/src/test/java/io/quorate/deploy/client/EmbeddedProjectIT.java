package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.config.KvdVersion;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.FileTree;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A Maven project outside the checkout gets clusters from one dependency, without a distribution
 * and without Docker.
 */
@EmbeddedNodes
@Timeout(900)
final class EmbeddedProjectIT {

    private static final String VERSION = KvdVersion.current();

    /** The artifacts that a release publishes and this project needs, by their modules. */
    private static final Map<String, String> ARTIFACTS =
            Map.of(
                    ".", "quorate",
                    "proto", "quorate-proto",
                    "proto/etcd", "quorate-etcd-proto",
                    "client-cli", "quorate-client-cli",
                    "client-cli/client", "quorate-client",
                    "client-cli/checkers", "quorate-checkers",
                    "client-cli/testkit", "quorate-testkit",
                    "server", "quorate-server",
                    "server/embedded", "quorate-embedded");

    @TempDir private Path directory;

    @Test
    void itsTestPassesOnTheLibrariesOfTheDistribution() throws IOException {
        Path project = directory.resolve("shop");
        FileTree.copy(
                Distribution.project().resolve("deploy/it/src/test/embedded-project"), project);
        String output =
                SystemCommands.run(
                        "env",
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        System.getProperty("quorate.maven.home") + "/bin/mvn",
                        "--batch-mode",
                        "--no-transfer-progress",
                        "--file=" + project,
                        "-Dmaven.repo.local=" + repository(),
                        "-Dquorate.version=" + VERSION,
                        "-Djit.options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                        "test");
        assertTrue(output.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), output);
        output.lines()
                .filter(line -> line.matches("(cluster (2|50)|threads:) .*"))
                .forEach(System.out::println);

        // Maven gives a project the versions that our libraries name, not those that we manage.
        Path lib = Distribution.home().resolve("lib");
        assertEquals(
                List.of(),
                Stream.of(Files.readString(project.resolve("class-path")).split(":", -1))
                        .map(jar -> Path.of(jar).getFileName().toString())
                        .filter(jar -> jar.matches("(netty|grpc|protobuf|logback)-.*"))
                        .filter(
                                jar ->
                                        jar.startsWith("logback")
                                                || Files.notExists(lib.resolve(jar)))
                        .toList());
    }

    /** A local repository with this build's artifacts, and links to all others of the user's. */
    private Path repository() throws IOException {
        Path users = Path.of(System.getProperty("quorate.maven.repository"));
        Path own = directory.resolve("repository");
        linkAllBut("io", users, own);
        linkAllBut("quorate", users.resolve("io"), own.resolve("io"));
        for (Map.Entry<String, String> each : ARTIFACTS.entrySet()) {
            Path module = Distribution.project().resolve(each.getKey());
            String name = each.getValue() + "-" + VERSION;
            Path folder = own.resolve("io/quorate").resolve(each.getValue()).resolve(VERSION);
            Files.createDirectories(folder);
            Files.copy(module.resolve("pom.xml"), folder.resolve(name + ".pom"));
            Path jar = module.resolve("target").resolve(name + ".jar");
            if (Files.exists(jar)) Files.copy(jar, folder.resolve(jar.getFileName()));
        }
        return own;
    }

    private static void linkAllBut(String name, Path from, Path into) throws IOException {
        Files.createDirectories(into);
        try (Stream<Path> all = Files.list(from)) {
            for (Path each : all.filter(path -> !path.endsWith(name)).toList())
                Files.createSymbolicLink(into.resolve(each.getFileName()), each);
        }
    }
}
