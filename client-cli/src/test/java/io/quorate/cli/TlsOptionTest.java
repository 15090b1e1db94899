package io.quorate.cli;

import static io.quorate.fake.FakeUsers.API_KEY;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;

/** {@code --tls-dir}, against a member that demands a certificate of {@code kvctl cert}. */
@Timeout(120)
final class TlsOptionTest {

    @AutoClose private final FakeCluster cluster = new FakeCluster(1);
    @TempDir private Path home;
    private final Map<String, String> environment = new HashMap<>();
    private Path root;

    @BeforeEach
    void secure() throws IOException {
        Path certificates = home.resolve("quorate/certs");
        kvctl(0, "cert dev " + certificates + " n1=127.0.0.1");
        cluster.member(1).demandTls(certificates.resolve("n1"));
        root = certificates.resolve("root");
        environment.put("KVCTL_ENDPOINTS", cluster.member(1).address());
        environment.put("KVCTL_TIMEOUT", "60s");
    }

    private KvctlRun kvctl(int code, String words) {
        KvctlRun ran = KvctlRun.with(environment, "get k\n".getBytes(UTF_8), words.split(" "));
        assertEquals(code, ran.code(), ran.out() + ran.err());
        return ran;
    }

    @Test
    void theOptionTheVariableAndAContextNameTheDirectory() throws IOException {
        kvctl(0, "put k v --tls-dir " + root);
        assertEquals("v\n", kvctl(0, "--tls-dir " + root + " shell").out());

        environment.put("KVCTL_TLS_DIR", root.toString());
        assertEquals("v\n", kvctl(0, "get k").out());

        environment.put("KVCTL_TLS_DIR", home.resolve("of-another-cluster").toString());
        environment.put("XDG_CONFIG_HOME", home.toString());
        Files.writeString(
                home.resolve("quorate/contexts"),
                "[prod]\ntls-dir = certs/root\nendpoints = " + cluster.member(1).address());
        assertEquals("v\n", kvctl(0, "--context prod shell").out());
    }

    /** Returns the file with the key of the context. */
    private Path defaultContextWithAKey() throws IOException {
        cluster.users.areOn = true;
        cluster.users.servesAnonymous = true; // The fake takes no user from a certificate.
        Path key = Files.writeString(home.resolve("quorate/app.key"), API_KEY);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        environment.put("XDG_CONFIG_HOME", home.toString());
        Files.writeString(
                home.resolve("quorate/contexts"),
                "[default]\ntls-dir = certs/root\nkey-file = app.key\nendpoints = "
                        + environment.remove("KVCTL_ENDPOINTS"));
        return key;
    }

    private void assertSends(String secret, String words) {
        cluster.users.lastSecret = "no call";
        kvctl(0, words);
        assertEquals(secret, cluster.users.lastSecret, words);
    }

    @Test
    void aTypedCertificateOfAUserWinsOverAKeyThatIsNotTyped() throws IOException {
        Path key = defaultContextWithAKey();
        assertSends(API_KEY, "put k v");
        assertSends("", "put k v --tls-dir " + root);
        assertSends("", "--context default --tls-dir " + root + " put k v");
        assertSends("", "--tls-dir " + root + " shell");
        assertSends(API_KEY, "put k v --tls-dir " + root + " --key-file " + key);

        environment.put("KVCTL_TLS_DIR", root.toString());
        assertSends(API_KEY, "put k v");
        environment.put("KVCTL_KEY_FILE", key.toString());
        assertSends("", "put k v --tls-dir " + root);
    }

    @Test
    void aTypedDirectoryThatProvesNoUserLeavesTheKey() throws IOException {
        defaultContextWithAKey();
        assertSends(API_KEY, "put k v --tls-dir " + root.resolveSibling("n1"));
    }

    @Test
    @Tag("slow")
    void theFurtherClientsOfVerifyUseItToo() {
        cluster.locksAreTaken = true; // It ignores fences, which verify would find.
        KvctlRun ran = kvctl(0, "verify --seconds 1 --clients 2 --keys 1 --tls-dir " + root);
        assertTrue(!(ran.out() + ran.err()).contains("UNREACHABLE"), ran.out() + ran.err());
    }

    @Test
    void aKeyThatEverybodyCanReadIsRefusedUnlessKubernetesHasMountedIt() throws IOException {
        Path key = root.resolve("tls.key");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        kvctl(0, "put k v --tls-dir " + root);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        String refusal = kvctl(2, "put k v --tls-dir " + root).err();
        assertTrue(refusal.contains(key + ": every user of this machine can read it"), refusal);

        Path mount = Files.createDirectory(home.resolve("mount"));
        Files.createSymbolicLink(mount.resolve("..data"), root);
        for (String name : new String[] {"ca.crt", "tls.crt", "tls.key"}) {
            Files.createSymbolicLink(mount.resolve(name), Path.of("..data", name));
        }
        kvctl(0, "put k v --tls-dir " + mount);
    }
}
