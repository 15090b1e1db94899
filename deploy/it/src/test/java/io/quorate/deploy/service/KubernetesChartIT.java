package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the chart and the manifests against Kubernetes' own API server and controllers. */
@Timeout(600)
class KubernetesChartIT {

    static final String EVERYTHING =
            "size=5,tls.enabled=true,users.enabled=true,zones.enabled=true,monitoring.enabled=true,"
                    + "backup.enabled=true,backup.encryptTo={age1x},image.pullSecrets={registry},"
                    + "storage.className=fast,nodeSelector.disk=ssd,tolerations[0].operator=Exists";

    /** The kinds of cert-manager and of the Prometheus Operator, without their schemas. */
    private static final String CUSTOM_KINDS =
            """
            for each in {Issuer,Certificate}.cert-manager.io {ServiceMonitor,PrometheusRule}.monitoring.coreos.com; do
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
                schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]"
            done | kubectl create --filename -
            until kubectl get issuers,certificates,servicemonitors,prometheusrules; do :; done
            """;

    private static final String VALUES =
            """
            initialSize: 2
            tls: {enabled: true}
            zones: {enabled: true}
            monitoring: {enabled: true}
            backup: {enabled: true}
            users:
              enabled: true
              grants: {shop: ["read,write --prefix shop/", "read --keyspace *"]}
            env: {KVD_JOURNAL_SEGMENT_SIZE: 8MiB, KVD_ELECTION_TIMEOUT: 1s, KVCTL_TIMEOUT: 60s}
            """;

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

    private static final String UPGRADE =
            "upgrade quorate deploy/helm/quorate --values \"$HOME/values.yaml\" ";

    private static final String SETTLED =
            """
            kubectl -n storage wait --for condition=Complete job --selector app.kubernetes.io/name=quorate-setup --timeout 3m
            kubectl -n storage rollout status statefulset/quorate
            """;

    private static Path directory;
    private static EtcdProcess etcd;
    private static ControlPlane kubernetes;

    @BeforeAll
    static void startKubernetes() throws IOException {
        RequiredTools.findFromConda("helm");
        directory = Distribution.freshDirectory("kubernetes");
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

    @Test
    void realNodesKeepTheirKeysWhileTheSizeChanges() throws IOException {
        Files.writeString(directory.resolve("values.yaml"), VALUES);
        try (var pods = new Kubelet(kubernetes, "storage", directory)) {
            upgrade(pods, "--install --create-namespace --set size=3");
            String founders = "kubectl -n storage get pods quorate-{0,1} -o jsonpath={..uid}";
            String uids = run(founders);
            writeAsEachUser(pods);
            prometheusGetsMetricsAndRules(pods);
            Path backup = fetchScheduledBackup(pods);

            pods.await(inProject(helm(UPGRADE + "--set size=2"))).expect(0);
            String cart = "kvctl shell <<<$'get --keyspace carts cart\\nkeyspace delete carts'";
            assertTrue(pods.exec("quorate-0", cart).expect(0).text().startsWith("full\n"));
            pods.await(helm("rollback quorate 1")).expect(1);
            String log = pods.log("quorate-drain");
            assertTrue(log.contains("quorate-2-r1 was removed for good"), log);
            run(helm("rollback quorate 2 --no-hooks"));

            upgrade(pods, "--set size=3");
            assertTrue(
                    Files.exists(pods.volumes().claim("data-quorate-2").resolve("quorate-2-r1")));
            assertEquals(uids, run(founders), "a change of the size restarts no pod");

            // The added member keeps its id, and one with a lost volume gets a new one.
            run(inProject(helm(UPGRADE + "--set size=3,memberIds.quorate-1=quorate-1-b")));
            run("kubectl -n storage delete pod quorate-1");
            pods.await(SETTLED).expect(0);
            String read =
                    """
                    kvctl shell --exit-on-failure <<<'member list
                    get shop/a' | sed '1d; s/ *voter  .*//' | LC_ALL=C sort | xargs
                    """;
            assertEquals(
                    "1 quorate-0 quorate-1-b quorate-2-r5\n",
                    pods.exec("quorate-2", read).expect(0).text());

            assertRefused(pods, "--set initialSize=1", "initialSize cannot change");
            String two = "memberIds.quorate-0=quorate-0-c,memberIds.quorate-1=quorate-1-c";
            assertRefused(pods, "--set size=3," + two, "one member at a time");
            run(helm("uninstall quorate"));
            assertRefused(pods, "--install --set size=2", "has the member quorate-2-r5");
            restore(pods, backup);
        }
    }

    /** The schedule saves at its start if the volume has no recent backup. */
    private static Path fetchScheduledBackup(Kubelet pods) {
        Path saved = pods.volumes().claim("quorate-backup");
        Path backup = directory.resolve("fetched.qs");
        String scale = "kubectl -n storage scale deployment quorate-backup --replicas ";
        String gone = "until [[ -z $(kubectl -n storage get pods -o name | grep backup) ]]";
        pods.await(scale + "0\n" + gone + "; do sleep 1; done").expect(0);
        String script =
                """
                rm -rf '%s'/*
                %s 1
                until ls '%1$s'/*.sha256; do sleep 1; done
                """;
        pods.await(script.formatted(saved, scale)).expect(0);
        InProcessKvctl.kvctl("unused:7101", "backup", "fetch", saved.toString(), backup.toString())
                .expect(0);
        return backup;
    }

    private static void restore(Kubelet pods, Path backup) throws IOException {
        String install = "--install --set size=2,backup.enabled=false,restore=true";
        assertRefused(pods, install, "restore begins a new cluster");
        // No controller collects what the release has left.
        pods.await("kubectl -n storage delete replicasets,jobs,pods,configmap --all").expect(0);
        run("rm -r '%s'/data-quorate-*".formatted(directory));
        assertRefused(pods, install + ",memberIds.quorate-1=quorate-1-b", "from memberIds");
        String made = "until kubectl -n storage get pods quorate-{0,1}; do sleep 1; done";
        pods.await(inProject(helm(UPGRADE + install)) + "\n" + made).expect(0);
        Matcher copy = Pattern.compile("-- (sh -c .*) <").matcher(commands("restore=true"));
        assertTrue(copy.find());
        String finish = install.replace("restore=true", "restore=false");
        assertRefused(pods, finish, "keep restore=true");
        // This is what an interrupted restore leaves.
        pods.exec("quorate-1", "mkdir -p $KVD_DATA_DIR/{store,groups}/left").expect(0);
        for (String pod : List.of("quorate-0", "quorate-1"))
            pods.exec(pod, copy.group(1) + " <" + backup).expect(0);
        pods.await(SETTLED).expect(0);
        pods.exec("quorate-0", copy.group(1) + " <" + backup).expect(1);
        for (String arguments : List.of(install, finish))
            run(inProject(helm(UPGRADE + arguments + " --dry-run=server")));

        // A pod that has its data waits for no backup.
        pods.await("kubectl -n storage delete pod quorate-1\n" + made).expect(0);
        pods.await("kubectl -n storage wait --for condition=Ready pod quorate-1 --timeout 3m")
                .expect(0);
        String read = "kvctl shell <<<$'get --tls-dir %s shop/a\\nget --keyspace carts cart'";
        assertEquals(
                "1\nfull\n",
                pods.exec("quorate-1", read.formatted(pods.volumes().secret("quorate-shop-tls")))
                        .expect(0)
                        .text());
    }

    private static void assertRefused(Kubelet pods, String arguments, String why) {
        ProgramResult refused = pods.await(inProject(helm(UPGRADE + arguments)));
        assertTrue(refused.err().contains(why), refused::toString);
    }

    /** Without a drain, the only copy of the keyspace carts would go with its pod. */
    private static void writeAsEachUser(Kubelet pods) {
        String script =
                """
                kvctl shell <<<"keyspace create carts --replication quorum --replicas quorate-2-r1
                put --keyspace carts cart full
                put --tls-dir %s shop/a 1
                put --tls-dir %s shop/a 2
                snapshot save --tls-dir %2$s $KVD_DATA_DIR/../backup.qs
                placement"
                """
                        .formatted(
                                pods.volumes().secret("quorate-shop-tls"),
                                pods.volumes().secret("quorate-backup-tls"));
        ProgramResult ended = pods.exec("quorate-0", script).expect(0);
        assertTrue(ended.err().contains("lacks a right"), ended::toString);
        assertTrue(ended.text().contains("saved, "), ended::toString);
        assertTrue(ended.text().contains("zone-a"), ended::toString);
    }

    private static void prometheusGetsMetricsAndRules(Kubelet pods) {
        String monitor = "kubectl -n storage get servicemonitor quorate -o jsonpath=";
        String scrape =
                "curl -sS --cacert %s/ca.crt --resolve %s:7301:%s https://%2$s:7301/metrics"
                        .formatted(
                                pods.volumes().secret(run(monitor + "{..ca.secret.name}")),
                                run(monitor + "{..serverName}"),
                                pods.address("quorate-2"));
        assertTrue(run(scrape).contains("quorate_server_has_leader"));
        String alerts = "kubectl -n storage get prometheusrule quorate -o jsonpath={..alert}";
        assertTrue(run(alerts).contains("QuorateNoLeader"));
    }

    private static void upgrade(Kubelet pods, String options) {
        pods.await(inProject(helm(UPGRADE + options))).expect(0);
        pods.await(SETTLED).expect(0);
    }

    @Test
    void theApiServerKnowsEveryField() {
        String render = "helm template other deploy/helm/quorate --set '" + EVERYTHING + "'";
        String check = " | kubectl create --dry-run=server --validate=strict --filename -\n";
        String elsewhere =
                " --set backup.s3.url=s3://bucket,backup.s3.secret=aws,tls.issuerRef.name=company"
                        + ",monitoring.keySecret=key";
        run(inProject(render + check + render + elsewhere + check));
    }

    @Test
    void theManifestsForTlsUpgradeThoseOfARelease() {
        String script =
                """
                kubectl create namespace secured
                apply() {
                    kubectl kustomize --load-restrictor LoadRestrictionsNone "$1/deploy/kubernetes/tls" |
                        kubectl -n secured apply --filename - >&2
                    kubectl -n secured get statefulset quorate --output json |
                        jq '.spec.template.spec.containers[0].env[] | select(.name | test("INITIAL|TLS")) | tojson' | sort
                    kubectl -n secured get certificates --output json | jq '.items[].spec'
                }
                apply %s >"$HOME/before"
                apply . | diff "$HOME/before" -
                """;
        run(inProject(script.formatted(released())));
    }

    /** The test stands in for the kubelets, and runs no node. */
    @Test
    void afterAReplacementPodsAreEvictedAndUpgraded() throws IOException {
        String apply = "kubectl apply --filename %s/deploy/kubernetes/quorate.yaml";
        run(apply.formatted(released()));
        run(inProject(apply.formatted(".")));
        repeatUntilDone(KUBELETS + "kubectl get pod quorate-2");

        run(commands("kubectl get statefulset quorate --output json"));
        repeatUntilDone(KUBELETS + EVICTION);

        String upgrade = commands("kubectl set image");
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
        String commit = ReleasedDistribution.THIRD;
        RequiredTools.require(
                kubernetes.start(inProject("git cat-file -e " + commit)).awaitEnd().exitCode() == 0,
                "the history of the repository (git fetch --unshallow)");
        run(inProject("git archive " + commit + " deploy/kubernetes | tar -x -C \"$HOME\""));
        return "\"$HOME\"";
    }

    /** The block of the manual that has this text. */
    private static String commands(String text) throws IOException {
        Path file = Distribution.project().resolve("docs/operators/kubernetes.md");
        Matcher block =
                Pattern.compile("```sh\n([^`]*\\Q" + text + "\\E[^`]*)```")
                        .matcher(Files.readString(file));
        assertTrue(block.find(), text);
        return block.group(1);
    }

    private static String helm(String arguments) {
        return "helm --namespace storage " + arguments;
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
