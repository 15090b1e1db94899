package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.OutsideProject;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Maven project outside the checkout gets clusters from one dependency, without a distribution
 * and without Docker.
 */
@EmbeddedNodes
@Timeout(900)
final class EmbeddedProjectIT {

    /** How many clusters the project starts and stops, one after the other, to show a leak. */
    private static final int CLUSTERS = Integer.getInteger("quorate.project.clusters", 15);

    @TempDir private Path directory;

    @Test
    void itsTestPassesOnTheLibrariesOfTheDistribution() throws IOException {
        Path project = OutsideProject.copy("embedded-project", directory);
        String output =
                OutsideProject.build(
                        project,
                        "-Djit.options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                        "-Dclusters=" + CLUSTERS,
                        "test");

        assertTrue(output.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), output);
        output.lines()
                .filter(line -> line.matches("(cluster (2|" + CLUSTERS + ")|threads:) .*"))
                .forEach(System.out::println);

        // Maven gives a project the versions that our libraries name, not those that we manage.
        Path lib = Distribution.home().resolve("lib");
        assertEquals(
                List.of(),
                Stream.of(Files.readString(project.resolve("class-path")).split(":", -1))
                        .map(jar -> Path.of(jar).getFileName().toString())
                        .filter(jar -> jar.matches("(netty|grpc|protobuf|logback)-.*"))
                        .filter(jar ->
                                jar.startsWith("logback") || Files.notExists(lib.resolve(jar)))
                        .toList());
    }
}
