package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RunningProgram;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A real API server of Kubernetes keeps its objects in three members, whose leaders are killed. */
@Timeout(900)
@EmbeddedNodes
class KubeApiServerIT {

    private static final int ROUNDS = 3;
    private static final int OBJECTS = 15;

    /** A creation whose outcome is unknown is repeated, unless the object is there. */
    private static final String CREATE =
            """
            for i in $(seq %d); do
                until kubectl create configmap "r%d-$i" --from-literal a=b || kubectl get configmap "r%2$d-$i"; do :; done
            done
            """;

    @Test
    void listsAndWatchesShowEachObjectOnce() throws IOException {
        Path directory = Distribution.freshDirectory("kube-apiserver-files");
        try (var cluster = LocalCluster.started("kube-apiserver", 3);
                var kubernetes = new ControlPlane(directory)) {
            kubernetes.startApiServer(cluster.endpoints());
            kubernetes.awaitReady();
            String maps = "/api/v1/namespaces/default/configmaps";
            String version =
                    kubernetes
                            .start(
                                    "kubectl get --raw "
                                            + maps
                                            + " | jq -j .metadata.resourceVersion")
                            .awaitEnd()
                            .expect(0)
                            .text();

            List<String> names = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                RunningProgram creations = kubernetes.start(CREATE.formatted(OBJECTS, round));
                cluster.awaitLeader()
                        .await(
                                Duration.ofMinutes(1),
                                "has an object",
                                () -> !creations.printed().isEmpty());
                cluster.killAndRestartLeader();
                creations.awaitEnd().expect(0);
                for (int i = 1; i <= OBJECTS; i++) names.add("r" + round + "-" + i);
            }
            Path large = Files.writeString(directory.resolve("large"), "x".repeat(1_048_500));
            kubernetes
                    .start("kubectl create configmap large --from-file " + large)
                    .awaitEnd()
                    .expect(0);
            names.add("large");

            String listed =
                    kubernetes
                            .start(
                                    "kubectl get configmaps --chunk-size 7 -o json "
                                            + "| jq -r '.items[].metadata.name'")
                            .awaitEnd()
                            .expect(0)
                            .text();
            assertEquals(names.stream().sorted().toList(), listed.lines().toList());
            String watch =
                    "kubectl get --raw '%s?watch=1&timeoutSeconds=10&resourceVersion=%s' "
                            + "| jq -r .object.metadata.name";
            assertEquals(
                    names,
                    kubernetes
                            .start(watch.formatted(maps, version))
                            .awaitEnd()
                            .expect(0)
                            .text()
                            .lines()
                            .toList());
        }
    }
}
