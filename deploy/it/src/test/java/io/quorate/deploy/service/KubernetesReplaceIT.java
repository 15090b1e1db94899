package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EtcdProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the manual's commands against Kubernetes' own controllers. After a member is replaced, pods
 * can still be evicted and upgraded. The test stands in for the kubelets.
 */
@Timeout(600)
class KubernetesReplaceIT {

    /** Makes every pod ready but the one whose volume is lost, which the cluster refuses. */
    private static final String KUBELETS =
            """
            kubectl get pods --output name | { grep -v '/quorate-2$' || true; } | while read -r pod; do
                kubectl patch "$pod" --subresource status --type merge --patch \\
                    '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True",
                      "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}' >/dev/null || true
            done
            """;

    private static final String EVICTION =
            """
            echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "quorate-0"}}' |
                kubectl create --raw '/api/v1/namespaces/default/pods/quorate-0/eviction?dryRun=All' --filename -
            """;

    private static final String IMAGES =
            "kubectl get pods --output json"
                    + " | jq -r '.items[] | .metadata.name + \" \" + .spec.containers[0].image'";

    private final Path directory = Distribution.freshDirectory("kubernetes");

    @Test
    void afterAReplacementPodsAreEvictedAndUpgraded() throws IOException {
        try (var etcd = new EtcdProcess(directory);
                var kubernetes = new ControlPlane(directory)) {
            kubernetes.startApiServer(etcd.address());
            repeatUntilDone(kubernetes, "kubectl get --raw /readyz");
            kubernetes.startControllers();
            Path manifest = Distribution.project().resolve("deploy/kubernetes/quorate.yaml");
            run(kubernetes, "kubectl apply --filename '" + manifest + "'");
            repeatUntilDone(kubernetes, KUBELETS + "kubectl get pod quorate-2");

            run(kubernetes, commands("kubectl get statefulset quorate --output json"));
            repeatUntilDone(kubernetes, KUBELETS + EVICTION);

            String upgrade = commands("kubectl set image");
            Matcher image = Pattern.compile("kvd=(\\S+)").matcher(upgrade);
            assertTrue(image.find(), upgrade);
            run(
                    kubernetes,
                    "(" + upgrade + ") & while kill -0 $!; do\n" + KUBELETS + "done; wait $!");
            assertEquals(
                    """
                    quorate-0 IMAGE
                    quorate-1 IMAGE
                    quorate-b-0 IMAGE
                    """
                            .replace("IMAGE", image.group(1)),
                    run(kubernetes, IMAGES));
        }
    }

    /** The block of the manual that has this text. */
    private static String commands(String text) throws IOException {
        String page = Files.readString(Distribution.project().resolve("docs/operating.md"));
        Matcher block = Pattern.compile("```sh\n([^`]*\\Q" + text + "\\E[^`]*)```").matcher(page);
        assertTrue(block.find(), text);
        return block.group(1);
    }

    /** A script that does not end fails at the deadline of {@code RunningProgram}. */
    private static String run(ControlPlane kubernetes, String script) {
        return kubernetes.start(script).awaitEnd().expect(0).text();
    }

    private static void repeatUntilDone(ControlPlane kubernetes, String script) {
        run(kubernetes, "until\n" + script + "\ndo :; done");
    }
}
