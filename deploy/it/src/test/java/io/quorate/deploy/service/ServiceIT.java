package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Real processes as systemd and Kubernetes start them. */
@Timeout(300)
class ServiceIT {

    private static final String USER = "7101";

    private static final List<String> AS_USER =
            List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups");

    /** What Kubernetes tells of a headless and of a plain service beside the container. */
    private static final Map<String, String> SERVICE_LINKS =
            Map.of(
                    "KVD_0_PORT", "tcp://10.0.0.1:7101",
                    "KVD_0_PORT_7101_TCP", "tcp://10.0.0.1:7101",
                    "KVD_0_PORT_7101_TCP_ADDR", "10.0.0.1",
                    "KVD_0_SERVICE_HOST", "10.0.0.1",
                    "KVD_0_SERVICE_PORT", "7101",
                    "KVD_0_SERVICE_PORT_CLIENTS", "7101");

    /** The node runs from a copy, because its user may not be allowed into the checkout. */
    @Test
    void aNodeWorksOnAVolumeWhoseRootIsRootsAndItsGroups(@TempDir Path outside) throws IOException {
        Path home = outside.resolve("quorate");
        assertTrue(
                SystemCommands.succeeds(
                        List.of("cp", "-a", Distribution.home().toString(), home.toString())));
        assertTrue(SystemCommands.succeeds(List.of("chmod", "-R", "a+rX", outside.toString())));
        Path volume = Files.createDirectory(outside.resolve("volume"));
        RequiredTools.require(
                SystemCommands.succeeds(List.of("chown", "0:" + USER, volume.toString())), "root");
        assertTrue(SystemCommands.succeeds(List.of("chmod", "2775", volume.toString())));
        List<String> launcher = new ArrayList<>(AS_USER);
        launcher.addAll(
                List.of("sh", "-c", "cd / && shift && exec \"$0\" \"$@\"", home + "/bin/kvd"));
        NodeEnvironment plain = NodeEnvironment.onLoopback();
        var place =
                new NodeEnvironment(
                                plain.host(),
                                plain.clientPort(),
                                plain.peerPort(),
                                plain.httpPort(),
                                launcher,
                                SERVICE_LINKS,
                                plain.dataDir())
                        .withData(volume);
        try (var cluster = LocalCluster.startedAt("volume", List.of(place))) {
            KvdNode node = cluster.nodes().getFirst();
            assertEquals(0, node.terminate());
            cluster.start(node);
            try (var parts = Files.newDirectoryStream(volume, Files::isDirectory)) {
                for (Path part : parts) {
                    String open =
                            PosixFilePermissions.toString(Files.getPosixFilePermissions(part));
                    assertEquals("rwx------", open, part.toString());
                }
            }
        }
    }

    @Test
    void aNodeKeepsTheOperatorsNiceValueAndReportsACrashInItsLog() throws IOException {
        NodeEnvironment plain = NodeEnvironment.onLoopback();
        var place =
                new NodeEnvironment(
                        plain.host(),
                        plain.clientPort(),
                        plain.peerPort(),
                        plain.httpPort(),
                        List.of("nice", "-n", "3"),
                        Map.of(),
                        plain.dataDir());
        try (var cluster = LocalCluster.startedAt("nice", List.of(place))) {
            KvdNode node = cluster.nodes().getFirst();
            String pid = Long.toString(node.pid());
            String threads = SystemCommands.run("ps", "-L", "-o", "ni=", "-p", pid);
            assertEquals(
                    List.of(SystemCommands.run("nice", "-n", "3", "nice")),
                    threads.lines().map(String::strip).distinct().toList());
            SystemCommands.run("kill", "-SEGV", pid);
            assertEquals(1, node.awaitEnd());
            assertTrue(node.log().contains("Native frames:"), node::log);
        }
    }

    @Test
    void aNodeThatRunsOutOfMemoryIsRestarted() throws IOException, InterruptedException {
        Path directory = Distribution.freshDirectory("no-memory");
        var builder =
                new ProcessBuilder(
                        Distribution.home().resolve("bin/kvd").toString(),
                        "--data-dir",
                        directory.resolve("n1").toString());
        builder.environment().put("KVD_JAVA_OPTS", "-Xmx8m");
        builder.redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile());
        int code = builder.start().waitFor();
        String unit = Files.readString(SystemdIT.UNIT);
        String last = unit.lines().filter(line -> line.startsWith("RestartPrevent")).toList() + "";
        assertEquals("[RestartPreventExitStatus=2 3]", last);
        assertEquals(1, code, Files.readString(directory.resolve("log")));
    }
}
