package io.quorate.deploy.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.move.source.EtcdAccess;
import io.quorate.cli.move.source.EtcdSource;
import io.quorate.client.Bytes;
import io.quorate.client.HostPort;
import io.quorate.client.Tls;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TestCertificates;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;

/** Imports from a real etcd that demands TLS, a client certificate and a user. */
@Timeout(300)
@EmbeddedNodes
class SecuredEtcdIT {

    private static final Path FILES = Distribution.freshDirectory("secured-etcd-files");
    private static final String PASSWORD = "sesame-of-the-reader";
    private static final String TLS =
            " --etcd-cacert DIR/ca.crt --etcd-cert DIR/app/tls.crt --etcd-key DIR/app/tls.key";
    private static final String USER = " --etcd-user reader --etcd-password-file DIR/";

    @AutoClose private static EtcdProcess etcd;
    @AutoClose private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        TestCertificates.cert("dev", FILES.toString(), "etcd=127.0.0.1");
        TestCertificates.cert("user", FILES.toString(), "app");
        etcd = EtcdProcess.withTls(FILES, FILES.resolve("etcd"), FILES.resolve("root"));
        cluster = LocalCluster.started("secured-etcd", 1);
        etcd.ctl("put app/1 Ada", "");
        etcd.ctl("put app/2 Grace --lease=" + etcd.lease(), "");
        etcd.ctl("put other secret", "");
        etcd.ctl("user add root:unused", "");
        etcd.ctl("user add reader:" + PASSWORD, "");
        etcd.ctl("role add reading", "");
        etcd.ctl("role grant-permission reading --prefix read app/", "");
        etcd.ctl("user grant-role reader reading", "");
        etcd.ctl("auth enable", "");
        write("password", PASSWORD + "\r\n", "rw-------");
        write("wrong", "no-" + PASSWORD, "rw-------");
        write("public", PASSWORD, "rw-r--r--");
    }

    private static void write(String name, String text, String mode) throws IOException {
        Path file = Files.writeString(FILES.resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static String[] importWith(String options) {
        String words = "import --from-etcd " + etcd.address() + options;
        return words.replace("DIR", FILES.toString()).split(" ");
    }

    private static void assertRefused(int code, String cause, String options) {
        ProgramResult ended = cluster.kvctl(code, importWith(options));
        assertTrue(ended.err().contains(cause), ended::toString);
        assertFalse(ended.toString().contains(PASSWORD), ended::toString);
    }

    @Test
    void aUserWithACertificateCopiesItsKeys() {
        cluster.packagedKvctl(
                0,
                importWith(
                        " --prefix app/ --etcd-cacert DIR/ca.crt --etcd-cert DIR/app/tls.crt"
                                + " --etcd-key DIR/app/tls.key --etcd-user reader"
                                + " --etcd-password-file DIR/password"));
        assertEquals(
                "app/1\tAda\napp/2\tGrace\n", cluster.kvctl(0, "range", "--prefix", "").text());
    }

    @Test
    void keepingRevisionsNeedsAUserWhoReadsAllKeys() throws IOException {
        cluster.awaitNewestVersion();
        cluster.kvctl(0, "keyspace", "create", "all", "--group", "new");
        String options = TLS + " --keyspace all --keep-revisions --quiet-period 100ms";
        assertRefused(1, "permission denied", options + USER + "password");
        write("of-root", "unused", "rw-------");
        options += " --etcd-user root --etcd-password-file DIR/of-root";
        String report = cluster.kvctl(0, importWith(options)).text();
        assertTrue(report.startsWith("imported 3 keys and 1 lease"), report);
    }

    @Test
    void whatEtcdRefusesIsNamed() {
        assertRefused(3, "--etcd-cacert", "");
        assertRefused(3, "--etcd-cert", " --etcd-cacert DIR/ca.crt");
        assertRefused(1, "permission denied", TLS + " --prefix app/");
        assertRefused(1, "permission denied", TLS + USER + "password --prefix other");
        assertRefused(1, "invalid user ID or password", TLS + USER + "wrong");
    }

    @Test
    void aPasswordIsNeitherOnTheCommandLineNorInAPublicFile() {
        assertRefused(2, "takes only the name", TLS + " --etcd-user reader:" + PASSWORD);
        assertRefused(2, "public: every user of this machine can read it", TLS + USER + "public");
        assertRefused(2, "none: there is no such file", TLS + USER + "none");
    }

    /** A new password ends the user's tokens, as their expiry does. */
    @Test
    void aTokenThatHasEndedIsReplaced() throws IOException {
        var access =
                new EtcdAccess(
                        HostPort.parse(etcd.address()),
                        Optional.of(Tls.fromDirectory(FILES.resolve("app"))),
                        Optional.of(new EtcdAccess.User("reader", PASSWORD)));
        try (var source = new EtcdSource(access, Bytes.utf8("app/"), Duration.ofMinutes(1))) {
            var before = source.check(() -> false);
            etcd.ctl("user passwd reader --interactive=false", PASSWORD + "\n");
            assertEquals(before, source.check(() -> false));
        }
    }
}
