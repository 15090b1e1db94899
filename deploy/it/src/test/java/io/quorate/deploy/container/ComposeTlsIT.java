package io.quorate.deploy.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Map;

/** The cluster of {@code deploy/compose/tls.yml}, and its backups. */
@WithDocker
@Timeout(600)
class ComposeTlsIT {

    @Test
    void servesWhoHasACertificateInsideAndOnTheHost() {
        String root = Distribution.freshDirectory("compose-tls").resolve("root").toString();
        try (var cluster = ComposeCluster.withTls("tls")) {
            cluster.kvctl("n1", "put", "greeting", "hello");
            cluster.compose("up", "--no-build", "--exit-code-from", "certificates", "certificates")
                    .orFail();
            Docker.run("cp", cluster.container("n1") + ":/etc/quorate/root", root).orFail();
            for (String node : cluster.nodes()) {
                var read =
                        InProcessKvctl.kvctl(
                                cluster.endpoint(node), "get", "greeting", "--tls-dir", root);
                assertEquals("hello\n", read.expect(0).text());
            }
            InProcessKvctl.kvctl(cluster.endpoints(), "get", "greeting", "--timeout", "1s")
                    .expect(3);
            savesAnEncryptedBackup(cluster);
        }
    }

    /** {@code deploy/compose/backup.yml}, with the image's own age. */
    private static void savesAnEncryptedBackup(ComposeCluster cluster) {
        String newKey = "age-keygen 2>/dev/null | age-keygen -y";
        String recipient = cluster.exec("n1", "sh", "-c", newKey).orFail().output();
        cluster.addBackups(
                Map.of(
                        "QUORATE_BACKUP_DEST", "/var/lib/quorate/backups",
                        "QUORATE_BACKUP_TLS_DIR", "/etc/quorate/root",
                        "QUORATE_BACKUP_OPTIONS", "--encrypt-to " + recipient.strip(),
                        "AWS_EC2_METADATA_DISABLED", "true"));
        Eventually.holds(() -> {
            String log = cluster.compose("logs", "backup").orFail().output();
            assertTrue(log.contains(".qs.age, revision "), log);
        });
    }
}
