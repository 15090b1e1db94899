package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.chaos.WallClock;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A token of a real API server of Kubernetes gives a service account its role at a real node. */
@Timeout(600)
class ServiceAccountIT {

    /** The token of {@code kvd} is like the one that each pod has. */
    private static final String TOKENS =
            """
            cd; umask 077
            for name in kvd web other; do kubectl create serviceaccount $name >&2; done
            kubectl create token kvd >kvd.token
            kubectl create token web --audience quorate --duration 1h >web.token
            kubectl create token web --audience quorate --duration 24h >later.token
            kubectl create token web >wrong-audience.token
            kubectl create token other --audience quorate >other.token
            printf %s "$SERVER"
            """;

    /** The exit code of kvctl for a refused credential, and for a missing right. */
    private static final int REFUSED = 1;

    private final Path directory = Distribution.freshDirectory("service-account-files");

    @Test
    void aServiceAccountWritesItsOwnPrefixUntilItsTokenExpires() throws IOException {
        RequiredTools.require(WallClock.isFakeable(), "libfaketime");
        WallClock clock = WallClock.ofMember("service-account", 0).orElseThrow();
        var environment = NodeEnvironment.onLoopback().with(clock.environment());
        try (var cluster = LocalCluster.startedAt("service-account", List.of(environment));
                var kubernetes = new ControlPlane(directory)) {
            // The API server keeps its objects in the same node, as anonymous.
            kubernetes.startApiServer(cluster.endpoints());
            kubernetes.awaitReady();
            String issuer = kubernetes.start(TOKENS).awaitEnd().expect(0).text();
            KvdNode node = cluster.node("n1");
            node.terminate();
            cluster.start(
                    node,
                    "--oidc-issuer=" + issuer,
                    "--oidc-audience=quorate",
                    "--oidc-roles=shop:sub=system:serviceaccount:default:web",
                    "--oidc-ca=" + directory.resolve("apiserver.crt"),
                    "--oidc-token-file=" + directory.resolve("kvd.token"));
            node.awaitReady();
            String password =
                    Files.writeString(directory.resolve("root.password"), "password").toString();
            Files.setPosixFilePermissions(
                    Path.of(password), PosixFilePermissions.fromString("rw-------"));
            cluster.kvctl(0, "auth", "enable", "--new-password-file", password);
            for (String command :
                    List.of("role add shop", "role grant shop read,write --prefix shop/"))
                cluster.kvctl(0, (command + " --user root --password-file " + password).split(" "));

            Eventually.holds(() -> put(cluster, "web", "shop/a", "stored"));
            put(cluster, "web", "other/a", "PERMISSION_DENIED");
            put(cluster, "wrong-audience", "shop/a", "UNAUTHENTICATED");
            put(cluster, "other", "shop/a", "UNAUTHENTICATED");
            clock.set("+2h");
            put(cluster, "web", "shop/a", "UNAUTHENTICATED");
            put(cluster, "later", "shop/a", "stored");
        }
    }

    private void put(LocalCluster cluster, String token, String key, String outcome) {
        String file = directory.resolve(token + ".token").toString();
        boolean isStored = outcome.equals("stored");
        var result =
                cluster.kvctl(
                        isStored ? 0 : REFUSED, "-o", "json", "--key-file", file, "put", key, "v");
        assertEquals(!isStored, result.err().contains(outcome), result.err());
    }
}
