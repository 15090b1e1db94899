package io.quorate.cli;

import static io.quorate.fake.FakeUsers.API_KEY;
import static io.quorate.fake.FakeUsers.PASSWORD;
import static io.quorate.fake.FakeUsers.USER;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Where kvctl takes its credential from, and what it says about a wrong one. */
final class LoginTest {

    private final FakeCluster cluster = new FakeCluster(1);
    private final Map<String, String> environment = new HashMap<>();
    @TempDir private Path directory;
    private String password;
    private String key;

    @BeforeEach
    void turnUsersOn() throws IOException {
        cluster.users.areOn = true;
        password = secret("password", PASSWORD + "\r\n");
        key = secret("key", API_KEY + "\n");
        environment.put("KVCTL_ENDPOINTS", cluster.member(1).address());
        environment.put("KVCTL_TIMEOUT", "60s");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String secret(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }

    private KvctlRun run(String line) {
        return KvctlRun.with(environment, "put a 1\nput b 2\n".getBytes(UTF_8), line.split(" "));
    }

    private void assertSends(String secret, String line) {
        KvctlRun ran = run(line);
        assertEquals(0, ran.code(), ran.err());
        assertTrue(cluster.users.lastSecret.startsWith(secret), line);
    }

    private void assertFails(int code, String words, String line) {
        KvctlRun ran = run(line);
        assertEquals(code, ran.code(), ran.err());
        assertTrue(ran.err().contains(words), ran.err());
        assertFalse(ran.err().contains("horse"), ran.err());
    }

    @Test
    void anOptionWinsOverAVariableOfEitherKind() {
        environment.put("KVCTL_KEY_FILE", key);
        assertSends(API_KEY, "put k v");
        assertSends("token", "put k v --user " + USER + " --password-file " + password);
        environment.remove("KVCTL_KEY_FILE");
        environment.put("KVCTL_PASSWORD_FILE", password);
        assertSends("token", "--user " + USER + " put k v");
        environment.put("KVCTL_USER", USER);
        assertSends(API_KEY, "--key-file " + key + " put k v");
    }

    @Test
    void thePasswordOfAContextIsOnlyForItsUser() throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("quorate")).resolve("contexts"),
                "[default]\nendpoints = %s\nuser = %s\npassword-file = ../password\n"
                        .formatted(environment.remove("KVCTL_ENDPOINTS"), USER));
        environment.put("XDG_CONFIG_HOME", directory.toString());
        assertSends("token", "put k v");
        assertFails(2, "give --password-file", "--user bob put k v");
        environment.put("KVCTL_KEY_FILE", key);
        assertSends(API_KEY, "put k v");
        assertSends("token", "--context default put k v");
    }

    @Test
    void aNamedContextTakesNoKeyOfAnotherCluster() throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("quorate")).resolve("contexts"),
                "[prod]\nendpoints = %s\n".formatted(environment.remove("KVCTL_ENDPOINTS")));
        environment.put("XDG_CONFIG_HOME", directory.toString());
        environment.put("KVCTL_KEY_FILE", key);
        assertFails(1, "UNAUTHENTICATED", "--context prod put k v -o json");
    }

    @Test
    void aShellSignsInOnce() {
        environment.put("KVCTL_KEY_FILE", key);
        assertSends("token", "--user " + USER + " --password-file " + password + " shell");
        assertEquals(List.of(2, 1), List.of(cluster.keyCount(), cluster.users.signIns.get()));
    }

    /** A sign-in can take a member longer than verify waits for a read. */
    @Test
    @Tag("slow")
    void verifySignsInOnceForAllItsClients() {
        cluster.locksAreTaken = true; // It ignores fences, which verify would find.
        String login = " --user " + USER + " --password-file " + password;
        assertSends("token-1", "verify --seconds 1 --clients 2 --keys 1" + login);
        assertEquals(1, cluster.users.signIns.get());
    }

    @Test
    void wrongOptionsAreRefusedBeforeAnythingIsSent() throws IOException {
        assertFails(2, "--user takes only a name", "--user alice:horse get k");
        assertFails(2, "--password-file needs --user", "--password-file " + password + " get k");
        assertFails(2, "either --user or --key-file", "--user a --key-file " + key + " get k");
        assertFails(2, "none: there is no such file", "--key-file " + key + "none get k");
        assertFails(2, "give --new-password-file or --no-password", "user add bob");
        assertFails(2, "'all' is not one of [read,", "role grant r all");
        assertFails(2, "only read, write and lock", "role grant r lease --prefix a");
        assertFails(2, "does not begin with a certificate", "user revoke-cert " + password);
        Files.writeString(Path.of(password), "horse\n\n");
        assertFails(2, "more than one line", "user add bob --new-password-file " + password);
        Files.setPosixFilePermissions(Path.of(key), PosixFilePermissions.fromString("rw-r--r--"));
        assertFails(2, key + ": every user of this machine", "--key-file " + key + " get k");
        assertEquals(0, cluster.member(1).accepted());
    }

    @Test
    void aNewPasswordIsReadAsOneThatSignsIn() throws IOException {
        String add = "user add bob --new-password-file ";
        assertFails(2, "empty: a password has 1 to", add + secret("empty", "\r\n"));
        assertFails(2, "long: a password has 1 to", add + secret("long", "horse".repeat(1_000)));
        Files.write(Path.of(password), new byte[] {-1});
        assertFails(2, password + " is not UTF-8", add + password);
    }

    /** The check of the next option fails, so kvctl dials none of these. */
    @Test
    void thePasswordOfAnEtcdGoesInPlainTextOnlyToLoopback() {
        String from = "import --etcd-user bob --from-etcd ";
        for (String host : List.of("localhost", "127.0.0.2", "127.1", "[::1]")) {
            assertFails(2, "--etcd-password-file together", from + host + ":2379");
        }
        assertFails(2, "only to loopback", from + "etcd.invalid:2379");
    }

    @Test
    void aMemberThatRefusesTheUserIsNotShownAsDown() throws IOException {
        String wrong = " --user " + USER + " --password-file " + secret("wrong", "wrong horse");
        for (String command : List.of("get k", "status", "health", "top", "member list")) {
            assertFails(1, "the cluster wants a valid credential", command + wrong);
            assertFails(1, "\"reason\":\"UNAUTHENTICATED\"", command + " -o json");
        }
    }
}
