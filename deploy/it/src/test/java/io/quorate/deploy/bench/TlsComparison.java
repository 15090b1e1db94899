package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Distribution;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

@Command(
        name = "tls",
        header = "Throughput and processor time with mutual TLS, next to plain text.",
        description =
                """
        Runs 'kvctl bench put' and 'kvctl bench get' on three nodes with mutual TLS,
        among them and to the client, and on three without. The two sides take turns
        of 0.4 s. Each has half of the time, so compare the rates only with each other.
        """)
final class TlsComparison extends PairComparison {

    TlsComparison() {
        super(256);
    }

    @Override
    List<Contender> start() throws IOException {
        Path home = Distribution.home();
        Path certificates = directory();
        Cluster secured =
                patientCluster(
                        Cluster.issueCertificates(certificates),
                        "--client-certs=demand",
                        "--http-tls=off");
        return List.of(
                new Contender("TLS", secured, home, " --tls-dir " + certificates.resolve("root")),
                new Contender("plain text", patientCluster(), home, ""));
    }
}
