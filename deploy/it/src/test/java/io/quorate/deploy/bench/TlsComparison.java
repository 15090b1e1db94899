package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

@Command(
        name = "tls",
        header = "Throughput and processor time with TLS and users, next to plain text.",
        description =
                """
                Runs 'kvctl bench put' and 'kvctl bench get' on three nodes in plain text, and
                on three with mutual TLS, among them and to the client. There, users are on,
                anonymous has no right, and the client may only read and write a few prefixes.
                The two sides take turns of 0.4 s. Each has half of the time, so compare the
                rates only with each other.
                """)
final class TlsComparison extends AlternatingComparison {

    /** The keys of {@code kvctl bench} are in one of several grants, as an application's are. */
    private static final List<String> PREFIXES = List.of("accounts/", "bench/", "orders/");

    enum Credential {
        key,
        certificate
    }

    @Option(
            names = "--credential",
            description = "What proves the user: ${COMPLETION-CANDIDATES}. A key is an API key.")
    Credential credential = Credential.key;

    TlsComparison() {
        super(256);
    }

    @Override
    List<Contender> start() throws IOException, InterruptedException {
        Path home = Distribution.home();
        Path certificates = directory();
        Cluster secured =
                patientCluster(
                        Cluster.issueCertificates(certificates),
                        "--client-certs=demand",
                        "--http-tls=off",
                        "--metrics-open=on");
        String asUser = addUser(secured, certificates);
        return List.of(
                new Contender("TLS and users", secured, home, asUser),
                new Contender("plain text", patientCluster(), home, ""));
    }

    /** Turns users on, and returns the options that make kvctl an ordinary user. */
    private String addUser(Cluster cluster, Path certificates)
            throws IOException, InterruptedException {
        String asRoot = " --tls-dir " + certificates.resolve("root");
        cluster.repeatUntilDone("auth enable --no-password" + asRoot);
        Program shell = cluster.kvctl("shell --exit-on-failure" + asRoot);
        shell.send("user revoke-role anonymous unrestricted");
        shell.send("role add app");
        for (String prefix : PREFIXES) shell.send("role grant app read,write --prefix " + prefix);
        shell.send("user add app --no-password --role app");
        shell.await();
        return switch (credential) {
            case certificate -> issue("app", certificates);
            case key -> {
                var mode = PosixFilePermissions.fromString("rw-------");
                Path file = certificates.resolve("app.key");
                Files.createFile(file, PosixFilePermissions.asFileAttribute(mode));
                Files.writeString(file, cluster.kvctl("user create-key app main" + asRoot).await());
                // This certificate names no user, so only the key can give the rights.
                yield issue("nobody", certificates) + " --key-file " + file;
            }
        };
    }

    /** Returns the option that names the new certificate. */
    private static String issue(String user, Path certificates) {
        String kvctl = Distribution.program("kvctl").toString();
        SystemCommands.run(kvctl, "cert", "user", certificates.toString(), user);
        return " --tls-dir " + certificates.resolve(user);
    }
}
