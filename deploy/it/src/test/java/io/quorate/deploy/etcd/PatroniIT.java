package io.quorate.deploy.etcd;

import static io.quorate.deploy.etcd.EtcdClient.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.etcd.Etcd;
import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.Orphans;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Patroni runs two PostgreSQL servers on three members, whose leaders are killed. Needs root. */
@Timeout(900)
class PatroniIT {

    private static final Duration DEADLINE = Duration.ofMinutes(3);

    private static final String CONFIGURATION =
            """
            scope: test
            name: %1$s
            etcd3: {hosts: "%2$s"}
            restapi: {listen: "127.0.0.1:%3$d", connect_address: "127.0.0.1:%3$d"}
            watchdog: {mode: "off"}
            bootstrap:
              dcs: {ttl: 30, loop_wait: 2, retry_timeout: 14}
              initdb: [no-sync]
            postgresql:
              listen: 127.0.0.1:%4$d
              connect_address: 127.0.0.1:%4$d
              data_dir: %5$s/%1$s
              pgpass: %5$s/%1$s.pgpass
              bin_dir: %6$s
              authentication: {superuser: {username: postgres}, replication: {username: replicator}}
              parameters: {unix_socket_directories: "%5$s", shared_buffers: 16MB}
              pg_hba: [local all all trust, host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
            """;

    private record Database(Process patroni, int apiPort, Path dataDirectory)
            implements AutoCloseable {

        boolean is(String role) {
            return SystemCommands.succeeds(
                    List.of(
                            "curl",
                            "--silent",
                            "--fail",
                            "--noproxy",
                            "*",
                            "http://127.0.0.1:" + apiPort + "/" + role));
        }

        /**
         * As a power cut would, so that it tells the store nothing. PostgreSQL is no child of
         * Patroni.
         */
        void kill() throws IOException {
            patroni.destroyForcibly().onExit().join();
            Path pid = dataDirectory.resolve("postmaster.pid");
            if (!Files.exists(pid)) return;
            Optional<ProcessHandle> postgres =
                    ProcessHandle.of(Long.parseLong(Files.readAllLines(pid).getFirst()));
            postgres.ifPresent(its -> {
                SystemCommands.run("kill", "-QUIT", Long.toString(its.pid()));
                its.onExit().join();
            });
        }

        @Override
        public void close() throws IOException {
            kill();
        }
    }

    private static Database start(String name, LocalCluster cluster, Path directory)
            throws IOException {
        int apiPort = FreePorts.take();
        String programs =
                SystemCommands.run(
                        RequiredTools.find("pg_config", "postgresql").toString(), "--bindir");
        Path file =
                Files.writeString(
                        directory.resolve(name + ".yml"),
                        CONFIGURATION.formatted(
                                name,
                                cluster.endpoints(),
                                apiPort,
                                FreePorts.take(),
                                directory,
                                programs));
        Process patroni =
                new ProcessBuilder(
                                "setpriv",
                                "--reuid=postgres",
                                "--regid=postgres",
                                "--clear-groups",
                                "--reset-env",
                                RequiredTools.find("patroni", "patroni").toString(),
                                file.toString())
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                Distribution.freshDirectory("patroni-" + name)
                                        .resolve("log")
                                        .toFile())
                        .start();
        Orphans.watch(patroni);
        return new Database(patroni, apiPort, directory.resolve(name));
    }

    @Test
    void thePrimaryOutlastsElectionsAndIsReplacedWhenItDies(@TempDir Path directory)
            throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (var cluster = LocalCluster.started("patroni", 3);
                var first = start("first", cluster, directory)) {
            cluster.awaitLeader().await(DEADLINE, "has a primary", () -> first.is("primary"));
            try (var second = start("second", cluster, directory)) {
                cluster.awaitLeader().await(DEADLINE, "has a replica", () -> second.is("replica"));
                try (var store = new EtcdClient(cluster.nodes().getFirst().clientAddress())) {
                    var leaderKey =
                            Etcd.RangeRequest.newBuilder().setKey(bytes("/service/test/leader"));
                    long elected = store.range(leaderKey).getKvs(0).getCreateRevision();
                    for (int kill = 0; kill < 3; kill++) cluster.killAndRestartLeader();
                    assertEquals(elected, store.range(leaderKey).getKvs(0).getCreateRevision());
                    assertTrue(first.is("primary") && second.is("replica"));

                    first.kill();
                    cluster.killAndRestartLeader();
                    cluster.awaitLeader()
                            .await(DEADLINE, "has a new primary", () -> second.is("primary"));
                    assertEquals(bytes("second"), store.range(leaderKey).getKvs(0).getValue());
                }
            }
        }
    }
}
