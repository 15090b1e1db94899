package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.TestCertificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Replaces the CA and all certificates, in the manual's three steps. Nothing restarts. */
final class CaRotation {

    private final TestCertificates certificates = TestCertificates.get();
    private final List<KvdNode> nodes;

    CaRotation(BalancedCluster cluster) {
        nodes = cluster.members().stream().map(OperatedMember::process).toList();
    }

    void run() {
        certificates.addAuthority();
        updateTrust();
        Path oldClient = snapshot(certificates.ofClients());

        certificates.issueToClients();
        changeAll(KvdNode::renewCertificate);

        certificates.dropOldAuthorities();
        updateTrust();

        for (KvdNode node : nodes) {
            BalancedCluster.kvctlAt(node.clientAddress(), "member list").expect(0);
        }
        Eventually.holds(() -> assertRefused(oldClient));
    }

    private void updateTrust() {
        certificates.updateTrust(certificates.ofClients());
        changeAll(node -> certificates.updateTrust(node.tlsDirectory()));
    }

    /** Waits until each node has taken its new files. */
    private void changeAll(Consumer<KvdNode> change) {
        List<Long> expected = nodes.stream().map(node -> reloads(node) + 1).toList();
        nodes.forEach(change);
        Eventually.holds(
                () -> assertEquals(expected, nodes.stream().map(CaRotation::reloads).toList()));
    }

    private static long reloads(KvdNode node) {
        return node.log().lines().filter(line -> line.contains("certificates reloaded")).count();
    }

    private void assertRefused(Path client) {
        String get = "get key --timeout 1s --tls-dir " + client;
        Eventually.refused(
                "the server refuses the client's certificate",
                () -> BalancedCluster.kvctlAt(nodes.getFirst().clientAddress(), get));
    }

    private static Path snapshot(Path link) {
        try {
            return link.toRealPath();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
