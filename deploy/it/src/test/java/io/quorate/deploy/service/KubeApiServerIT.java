package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdProcess;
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

    private static final String AWAIT_READY =
            "until kubectl get --raw /readyz && kubectl get namespace default; do sleep 1; done";

    /** Each of 100 namespaces has a watch, and gets 100 objects of 20 KiB. */
    private static final String FILL =
            """
            cd
            jq -n '{apiVersion: "v1", kind: "List", items: [range(100) |
                {apiVersion: "v1", kind: "Namespace", metadata: {name: "n\\(.)"}}]}' |
                kubectl create -f - >/dev/null
            jq -n '{apiVersion: "v1", kind: "List", items: [range(100) | {apiVersion: "v1",
                kind: "ConfigMap", metadata: {name: "m\\(.)"}, data: {a: ("x" * 20480)}}]}' >maps
            for n in {0..99}; do (
                exec 3< <(exec curl -sSN --noproxy '*' --oauth2-bearer "$TOKEN" \\
                    "$SERVER/api/v1/namespaces/n$n/configmaps?watch=1")
                head -n 100 <&3 | grep -c '"type":"ADDED"' >"events$n"
                kill $!
            ) & done
            for n in {0..99}; do kubectl create --validate=false -n "n$n" -f maps >/dev/null; done
            wait
            cat events* | jq -s add
            """;

    @Test
    @Timeout(2_400)
    void tenThousandObjectsOf20KibAndAHundredWatchesFitTheShippedMemory() throws IOException {
        try (var cluster = LocalCluster.started("kube-apiserver-many", 3);
                var kubernetes =
                        new ControlPlane(
                                Distribution.freshDirectory("kube-apiserver-many-files"))) {
            kubernetes.startApiServer(cluster.endpoints(), false);
            kubernetes.start(AWAIT_READY).awaitEnd().expect(0);
            assertEquals(
                    "10000\n",
                    kubernetes.start(FILL).awaitEnd(Duration.ofMinutes(30)).expect(0).text());
            String list = "kubectl get configmaps -A --chunk-size 10000 | grep -c '^n[0-9]'";
            assertEquals("10000\n", kubernetes.start(list).awaitEnd().expect(0).text());
            cluster.nodes().forEach(KvdProcess::awaitReady);
        }
    }

    @Test
    void listsAndWatchesShowEachObjectOnce() throws IOException {
        Path directory = Distribution.freshDirectory("kube-apiserver-files");
        try (var cluster = LocalCluster.started("kube-apiserver", 3);
                var kubernetes = new ControlPlane(directory)) {
            kubernetes.startApiServer(cluster.endpoints());
            kubernetes.start(AWAIT_READY).awaitEnd().expect(0);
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
