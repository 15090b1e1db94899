package io.quorate.cli.cert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.OpensslCa;
import io.quorate.wire.PemFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

final class CertCommandTest {

    @TempDir private Path directory;

    private KvctlRun cert(int code, String words) {
        KvctlRun ran = KvctlRun.kvctl(("cert " + words.replace("DIR", directory + "")).split(" "));
        assertEquals(code, ran.code(), ran.err());
        return ran;
    }

    @Test
    void aFileErrorIsJsonIfThatIsAskedFor() throws IOException {
        Files.writeString(directory.resolve("file"), "");
        String error = cert(5, "dev DIR/file/below n1=localhost -o json").err();
        assertTrue(error.startsWith("{\"error\":{\"command\":\"cert dev\""), error);
    }

    private X509Certificate certificate(String name) throws IOException {
        return PemFile.read(directory.resolve(name + "/tls.crt")).certificates().getFirst();
    }

    private List<String> names(String name) throws IOException, CertificateParsingException {
        return certificate(name).getSubjectAlternativeNames().stream()
                .map(Object::toString)
                .toList();
    }

    private void assertOpensslAccepts(String name, String purpose) throws IOException {
        String verify = "verify -x509_strict -CAfile ca.crt -purpose " + purpose + " tls.crt";
        assertEquals("tls.crt: OK\n", OpensslCa.run(directory.resolve(name), verify));
    }

    @Test
    void nodesAndUsersAreNamedAfterTheClusterOfTheirCa() throws Exception {
        cert(0, "dev DIR --cluster-name prod n1=db.test,10.0.0.1,[::1]");
        cert(0, "node DIR n2=*.db.test");
        cert(0, "user DIR app");

        assertEquals(
                List.of(
                        "[6, quorate://prod/node/n1]",
                        "[2, db.test]",
                        "[7, 10.0.0.1]",
                        "[7, 0:0:0:0:0:0:0:1]"),
                names("n1"));
        assertEquals(List.of("[6, quorate://prod/node/n2]", "[2, *.db.test]"), names("n2"));
        assertEquals(List.of("[6, quorate://prod/user/root]"), names("root"));
        X509Certificate app = certificate("app");
        assertEquals(List.of("1.3.6.1.5.5.7.3.2"), app.getExtendedKeyUsage(), "no server");
        assertOpensslAccepts("n1", "sslserver");
        assertOpensslAccepts("n2", "sslclient");
        assertOpensslAccepts("app", "sslclient");
        for (String key : List.of("ca.key", "n1/tls.key", "app/tls.key")) {
            var mode = Files.getPosixFilePermissions(directory.resolve(key));
            assertEquals("rw-------", PosixFilePermissions.toString(mode), key);
        }
    }

    @Test
    void onlyTheNameOfAUserMayHaveAnAtSign() throws Exception {
        cert(0, "dev DIR n1=localhost");
        cert(0, "user DIR ann@db.test");
        assertEquals(List.of("[6, quorate://quorate/user/ann@db.test]"), names("ann@db.test"));
        assertOpensslAccepts("ann@db.test", "sslclient");
        for (String wrong : List.of("node DIR n@2=localhost", "user DIR ..", "user DIR a@/b")) {
            assertTrue(cert(2, wrong).err().contains("is not a name"), wrong);
        }
    }

    @Test
    void eachCommandTakesAClusterAndAValidity() throws Exception {
        for (String command : List.of("dev DIR a=h", "node DIR b=h", "user DIR c")) {
            String name = command.split("[ =]", -1)[2];
            cert(0, command + " --days 2 --cluster-name of-" + name);
            X509Certificate made = certificate(name);
            Duration validity =
                    Duration.between(
                            made.getNotBefore().toInstant(), made.getNotAfter().toInstant());
            assertEquals(Duration.ofDays(3), validity, "from yesterday on");
            assertTrue(names(name).getFirst().startsWith("[6, quorate://of-" + name), command);
        }
    }

    @Test
    void aKeyIsReplacedOnlyOnDemandAndThatOfTheCaNever() throws IOException {
        cert(0, "dev DIR n1=localhost");
        String ofCa = Files.readString(directory.resolve("ca.key"));
        X509Certificate first = certificate("n1");

        assertTrue(cert(5, "dev DIR n9=localhost").err().contains("ca.key exists already"));
        assertTrue(
                cert(5, "node DIR n2=localhost n1=localhost").err().contains("n1/tls.key exists"));
        assertFalse(Files.exists(directory.resolve("n2")));
        assertEquals(first, certificate("n1"));

        cert(0, "node DIR --force n1=localhost");
        cert(0, "user DIR --force root");
        assertNotEquals(first.getPublicKey(), certificate("n1").getPublicKey());
        assertEquals(ofCa, Files.readString(directory.resolve("ca.key")));
    }

    @Test
    void aCaOfOpensslSignsToo() throws IOException {
        assertTrue(cert(5, "user DIR app").err().contains("ca.crt: does not exist"));
        new OpensslCa(directory);
        cert(0, "user DIR app");
        assertEquals(
                "tls.crt: OK\n",
                OpensslCa.run(directory.resolve("app"), "verify -CAfile ca.crt tls.crt"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "n1 | write ID=HOST",
                "n1= | is not a host name",
                "n1=a,,b | is not a host name",
                "n1=10.0.0.1:7201 | without its port",
                "n1=10.0.0.256 | is not an IP address",
                "..=a | is not a name",
                "a/b=a | is not a name",
                "root=a | is taken",
                "ca.key=a | is taken",
                "n1=a n1=b | is taken",
                "n1=a --days 0 | --days is from 1",
                "n1=a --cluster-name a/node | is not a name"
            })
    void aWrongNameWritesNothing(String words, String message) throws IOException {
        KvctlRun ran = cert(2, "dev DIR " + words);
        assertTrue(ran.err().contains(message), ran.err());
        try (var files = Files.list(directory)) {
            assertEquals(List.of(), files.toList());
        }
    }
}
