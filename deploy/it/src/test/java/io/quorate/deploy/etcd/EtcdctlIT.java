package io.quorate.deploy.etcd;

import static io.quorate.deploy.etcd.EtcdClient.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.KvdProcess;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunningProgram;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Debian's etcdctl, against a real etcd and against a follower. */
@Timeout(300)
class EtcdctlIT {

    /** A bar separates the command from its input, in which a semicolon ends a line. */
    private static final String COMMANDS =
            """
            get a
            put a 1
            put b 2 --prev-kv
            put a 3 --prev-kv
            put --ignore-lease a 4
            put --ignore-value absent
            get a --rev 2
            get a --rev 99
            get a c --limit 1
            get a --from-key --keys-only --sort-by MODIFY --order DESCEND
            get a --prefix --print-value-only --consistency s
            txn|value("a") = "4";;put c 5;get a;;del b;;
            txn|mod("a") > "99";;put c 6;;del b;get b;;
            del a --prev-kv
            del x --prefix
            compact 4
            compact 3
            get a --rev 2
            watch a --rev 2
            lease list
            lease revoke 7
            lease timetolive 7
            put d 1 --lease 7
            lock job -- echo held
            alarm list
            user list
            role list
            get c --from-key
            """;

    private static RunningProgram start(String address, String command) {
        String[] parts = (command + "|").split("\\|", -1);
        String words =
                "--endpoints=%s --dial-timeout=60s --command-timeout=60s %s"
                        .formatted(address, parts[0]);
        return RunningProgram.start(
                RequiredTools.find("etcdctl", "etcd-client").toString(),
                Map.of(),
                parts[1].replace(';', '\n').getBytes(UTF_8),
                words.split(" "));
    }

    /** Without the client's own log, which names the address. */
    private static List<Object> run(String address, String command) {
        ProgramResult result = start(address, command).awaitEnd();
        return List.of(
                result.exitCode(),
                result.text(),
                result.err().lines().filter(line -> !line.startsWith("{")).toList());
    }

    private static String follower(LocalCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> !node.leads())
                .findFirst()
                .orElseThrow()
                .clientAddress();
    }

    @Test
    void commandsPrintTheSameAndMirrorsWorkInBothDirections() throws IOException {
        try (var etcd = new EtcdProcess(Distribution.freshDirectory("etcdctl-etcd"));
                var cluster = LocalCluster.startedWithStableLeader("etcdctl", 3)) {
            String quorate = follower(cluster);
            etcd.ctl("endpoint health", "");
            for (String command : COMMANDS.lines().toList())
                assertEquals(run(etcd.address(), command), run(quorate, command), command);
            for (String command :
                    List.of(
                            "endpoint status --cluster",
                            "endpoint health --cluster",
                            "endpoint hashkv",
                            "member list",
                            "defrag",
                            "alarm disarm")) start(quorate, command).awaitEnd().expect(0);

            mirror(etcd.address(), quorate, "in/", cluster);
            mirror(quorate, etcd.address(), "out/", cluster);
            cluster.kvctl(0, "keyspace", "create", "copy");
            cluster.kvctl(0, "--keyspace", "copy", "import", "--from-etcd", quorate);
            assertEquals("5\n", cluster.kvctl(0, "--keyspace", "copy", "get", "c").text());
        }
    }

    private static void mirror(String from, String to, String prefix, LocalCluster cluster) {
        try (var source = new EtcdClient(from);
                var target = new EtcdClient(to)) {
            source.putMany(prefix, 50, 10);
            RunningProgram mirror = start(from, "make-mirror --prefix %s %s".formatted(prefix, to));
            try {
                KvdProcess any = cluster.nodes().getFirst();
                any.await(
                        Duration.ofMinutes(1),
                        "has the copy",
                        () -> target.range(EtcdClient.prefix(prefix)).getCount() == 50);
                source.delete(bytes(prefix), bytes(prefix + "000020"));
                any.await(
                        Duration.ofMinutes(1),
                        "has the deletes",
                        () -> target.range(EtcdClient.prefix(prefix)).getCount() == 30);
            } finally {
                mirror.interrupt();
                mirror.awaitEnd();
            }
        }
    }

    @Test
    void etcdctlManagesUsersAndRoles() throws IOException {
        Path password =
                Files.writeString(
                        Distribution.freshDirectory("etcdctl-password").resolve("root"), "secret");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        try (var cluster = LocalCluster.started("etcdctl-users", 1)) {
            String address = cluster.endpoints();
            assertSays("kvctl auth enable", run(address, "role add app"));
            cluster.kvctl(0, "auth", "enable", "--new-password-file", password.toString());
            for (String command :
                    List.of(
                            "role add app",
                            "role grant-permission app --prefix readwrite app/",
                            "role grant-permission app readwrite shared",
                            "role grant-permission app read shared",
                            "user add ann:pw",
                            "user grant-role ann app",
                            "auth enable"))
                start(address, "--user root:secret " + command).awaitEnd().expect(0);

            assertEquals(
                    "Role app\nKV Read:\n\t[app/, app0) (prefix app/)\n\tshared\n"
                            + "KV Write:\n\t[app/, app0) (prefix app/)\n",
                    run(address, "--user root:secret role get app").get(1));
            for (String command :
                    List.of("put app/a 1", "get shared", "lease grant 60", "lock app/job -- true"))
                start(address, "--user ann:pw " + command).awaitEnd().expect(0);
            assertSays("etcdserver: permission denied", run(address, "--user ann:pw put shared 1"));
            assertSays(
                    "etcdserver: permission denied",
                    run(address, "--user ann:pw watch --prefix a"));
            assertSays("etcdserver: permission denied", run(address, "--user ann:pw user list"));
            assertSays("etcdserver: user name is empty", run(address, "get app/a"));
            assertSays("invalid user ID or password", run(address, "--user ann:wrong get app/a"));
            assertSays(
                    "etcdserver: user name already exists",
                    run(address, "--user root:secret user add ann:x"));
            assertSays(
                    "etcdserver: role name not found",
                    run(address, "--user root:secret user grant-role ann none"));
            start(address, "--user root:secret role revoke-permission app --prefix app/")
                    .awaitEnd()
                    .expect(0);
            assertSays("etcdserver: permission denied", run(address, "--user ann:pw get app/a"));
            start(address, "--user root:secret auth disable").awaitEnd().expect(0);
            assertEquals("app/a\n1\n", run(address, "--user ann:pw get app/a").get(1));
        }
    }

    private static void assertSays(String text, List<Object> result) {
        assertTrue(result.toString().contains(text), result::toString);
    }
}
