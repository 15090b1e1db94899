package io.quorate.deploy.service;

import static io.quorate.deploy.service.ChartInstaller.KUBECTL;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the chart and the manifests against Kubernetes' own API server and controllers. */
@Timeout(600)
@SuppressWarnings("InlineFormatString") // Long scripts read better under a name.
class KubernetesChartIT {

    static final String EVERYTHING =
            "size=5,tls.enabled=true,users.enabled=true,zones.enabled=true,monitoring.enabled=true,"
                    + "backup.enabled=true,backup.encryptTo={age1x},image.pullSecrets={registry},"
                    + "storage.className=fast,nodeSelector.disk=ssd,tolerations[0].operator=Exists";

    /** The kinds of cert-manager and of the Prometheus Operator, without their schemas. */
    private static final String CUSTOM_KINDS =
            """
            for each in {Issuer,Certificate}.cert-manager.io \\
                {ServiceMonitor,PrometheusRule}.monitoring.coreos.com; do
                kind=${each%%.*} group=${each#*.}
                echo "---
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: ${kind,,}s.$group}
            spec:
              group: $group
              scope: Namespaced
              names: {kind: $kind, plural: ${kind,,}s}
              versions: [{name: v1, served: true, storage: true,
                schema: {openAPIV3Schema:
                  {type: object, x-kubernetes-preserve-unknown-fields: true}}}]"
            done | kubectl create --filename -
            until kubectl get issuers,certificates,servicemonitors,prometheusrules; do :; done
            """;

    /** Makes every pod ready but the one whose volume is lost, which the cluster refuses. */
    private static final String KUBELETS =
            """
            kubectl get pods --output name | { grep -v '/quorate-2$' || true; } |
            while read -r pod; do
                kubectl patch "$pod" --subresource status --type merge --patch \\
                    '{"status": {"phase": "Running", "conditions": [{"type": "Ready",
                      "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}' \\
                    >/dev/null || true
            done
            """;

    private static final String EVICTION =
            """
            echo '{"apiVersion": "policy/v1", "kind": "Eviction",
              "metadata": {"name": "quorate-0"}}' |
                kubectl create --filename - \\
                    --raw '/api/v1/namespaces/default/pods/quorate-0/eviction?dryRun=All'
            """;

    private static final String IMAGES =
            "kubectl get pods --output json"
                    + " | jq -r '.items[] | .metadata.name + \" \" + .spec.containers[0].image'";

    private static Path directory;
    private static EtcdProcess etcd;
    private static ControlPlane kubernetes;

    @BeforeAll
    static void startKubernetes() throws IOException {
        RequiredTools.findFromConda("helm");
        directory =
                Distribution.freshDirectory(
                        "kubernetes" + System.getProperty("chart.installer", ""));
        etcd = new EtcdProcess(directory);
        kubernetes = new ControlPlane(directory);
        kubernetes.startApiServer(etcd.address());
        kubernetes.awaitReady();
        kubernetes.startControllers();
        run(CUSTOM_KINDS);
    }

    @AfterAll
    static void stopKubernetes() {
        if (kubernetes != null) kubernetes.close();
        if (etcd != null) etcd.close();
    }

    @ParameterizedTest
    @MethodSource("helmByDefault")
    void aReleaseOf040IsUpgradedAndRestored(ChartInstaller installer) throws IOException {
        String released = released(ReleasedDistribution.FOURTH, "deploy/helm deploy/observe");
        try (var release = new ChartRelease(kubernetes, installer, directory, "old")) {
            new ChartLifecycle(release).upgradeAndRestore(released + "/deploy/helm/quorate");
        }
    }

    @ParameterizedTest
    @MethodSource("bothByDefault")
    void theSizeChangesAndHarmfulValuesAreRefused(ChartInstaller installer) throws IOException {
        try (var release = new ChartRelease(kubernetes, installer, directory, "values")) {
            new ChartLifecycle(release).changeValues();
        }
    }

    @ParameterizedTest
    @MethodSource("kubectlByDefault")
    void anUpgradeStopsNoHealthyPodWhileAMemberIsDown(ChartInstaller installer) throws IOException {
        try (var release = new ChartRelease(kubernetes, installer, directory, "losses")) {
            new ChartLifecycle(release).loseMembers();
        }
    }

    static List<ChartInstaller> helmByDefault() {
        return installers("HELM");
    }

    static List<ChartInstaller> kubectlByDefault() {
        return installers("KUBECTL");
    }

    static List<ChartInstaller> bothByDefault() {
        return installers("BOTH");
    }

    /** {@code -Dchart.installer} gives all tests HELM, KUBECTL, or BOTH as in the nightly tier. */
    private static List<ChartInstaller> installers(String byDefault) {
        String chosen = System.getProperty("chart.installer", byDefault);
        return chosen.equals("BOTH")
                ? List.of(ChartInstaller.values())
                : List.of(ChartInstaller.valueOf(chosen));
    }

    /** The pods run as on OpenShift. */
    @Test
    void noEmptyClusterBeginsInPlaceOfOneWithData() throws IOException {
        RequiredTools.require(
                kubernetes
                                .start(String.join(" ", Kubelet.AS_ANY_USER) + " true")
                                .awaitEnd()
                                .exitCode()
                        == 0,
                "user namespaces");
        try (var release = new ChartRelease(kubernetes, KUBECTL, directory, "empty")) {
            Kubelet pods = release.pods();
            release.addValues("openshift: true\nenv: {KVD_JOURNAL_SEGMENT_SIZE: 8MiB}");
            String one = "size=1,initialSize=1";
            release.apply(one + ",restore=true");
            release.awaitLog("quorate-0", "waiting for the backup");
            pods.await(
                            "until ls '%s'/*; do sleep 0.3; done"
                                    .formatted(pods.volumes().claim("data-quorate-0")))
                    .expect(0);
            release.apply(one + ",restore=false");
            release.awaitLog("quorate-0", "this volume awaits a backup");

            pods.await(KUBECTL.uninstall()).expect(0);
            Distribution.deleteTree(pods.volumes().claim("data-quorate-0"));
            release.apply(one);
            pods.await("kubectl rollout status statefulset/quorate").expect(0);
            pods.exec("quorate-0", "kvctl put order paid --timeout 1m").expect(0);

            pods.await(KUBECTL.uninstall()).expect(0);
            release.apply("size=3,initialSize=3");
            release.awaitLog("quorate-0", "belongs to cluster");
            for (String pod : List.of("quorate-1", "quorate-2")) {
                release.awaitLog(pod, "the data directory is new");
                assertTrue(pods.log(pod).contains("or after 8760h without"), pods.log(pod));
            }
        }
    }

    @Test
    void theApiServerKnowsEveryField() {
        String render = "helm template other deploy/helm/quorate --set '" + EVERYTHING + "'";
        String check = " | kubectl create --dry-run=server --validate=strict --filename -\n";
        String elsewhere =
                " --set backup.s3.url=s3://bucket,backup.s3.secret=aws,tls.issuerRef.name=company"
                        + ",monitoring.keySecret=key,openshift=true,forceUpgrade=true";
        run(inProject(render + check + render + elsewhere + check));
    }

    @Test
    void theManifestsForTlsUpgradeThoseOfARelease() {
        String script =
                """
                kubectl create namespace secured
                apply() {
                    kubectl kustomize --load-restrictor LoadRestrictionsNone \\
                        "$1/deploy/kubernetes/tls" |
                        kubectl -n secured apply --filename - >&2
                    kubectl -n secured get statefulset quorate --output json |
                        jq '.spec.template.spec.containers[0].env[]
                            | select(.name | test("INITIAL|TLS")) | tojson' | sort
                    kubectl -n secured get certificates --output json | jq '.items[].spec'
                }
                apply %s >"$HOME/before"
                apply . | diff "$HOME/before" -
                """;
        run(inProject(script.formatted(released())));
    }

    /** The test stands in for the kubelets, and runs no node. */
    @Test
    void afterAReplacementPodsAreEvictedAndUpgraded() {
        String apply = "kubectl apply --filename %s/deploy/kubernetes/quorate.yaml";
        run(apply.formatted(released()));
        run(inProject(apply.formatted(".")));
        repeatUntilDone(KUBELETS + "kubectl get pod quorate-2");

        run(KubernetesPage.block("kubectl get statefulset quorate --output json"));
        repeatUntilDone(KUBELETS + EVICTION);

        String upgrade = KubernetesPage.block("kubectl set image");
        Matcher image = Pattern.compile("kvd=(\\S+)").matcher(upgrade);
        assertTrue(image.find(), upgrade);
        run("(" + upgrade + ") & while kill -0 $!; do\n" + KUBELETS + "done; wait $!");
        assertEquals(
                """
                quorate-0 IMAGE
                quorate-1 IMAGE
                quorate-b-0 IMAGE
                """
                        .replace("IMAGE", image.group(1)),
                run(IMAGES));
    }

    /** A directory with the manifests of a release that had no chart, as a shell's word. */
    private static String released() {
        return released(ReleasedDistribution.THIRD, "deploy/kubernetes");
    }

    private static String released(String commit, String paths) {
        RequiredTools.require(
                kubernetes.start(inProject("git cat-file -e " + commit)).awaitEnd().exitCode() == 0,
                "the history of the repository (git fetch --unshallow)");
        run(inProject("git archive " + commit + " " + paths + " | tar -x -C \"$HOME\""));
        return "\"$HOME\"";
    }

    private static String inProject(String script) {
        return "cd '" + Distribution.project() + "'\n" + script;
    }

    /** A script that does not end fails at the deadline of {@code RunningProgram}. */
    private static String run(String script) {
        return kubernetes.start(script).awaitEnd().expect(0).text();
    }

    private static void repeatUntilDone(String script) {
        run("until\n" + script + "\ndo :; done");
    }
}
