package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;

/** A real API server of Kubernetes fills three members that have the shipped memory. */
class KubeApiServerLoadIT {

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
            kubernetes.awaitReady();
            assertEquals(
                    "10000\n",
                    kubernetes.start(FILL).awaitEnd(Duration.ofMinutes(30)).expect(0).text());
            String list = "kubectl get configmaps -A --chunk-size 10000 | grep -c '^n[0-9]'";
            assertEquals("10000\n", kubernetes.start(list).awaitEnd().expect(0).text());
            cluster.nodes().forEach(KvdNode::awaitReady);
        }
    }
}
