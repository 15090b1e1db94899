package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.deploy.chaos.TestUsers;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunningProgram;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.deploy.harness.WithTls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Three real API servers of Kubernetes share one cluster, each with its own certificate and home.
 */
@Timeout(1_200)
@WithTls
@EmbeddedNodes
class KubeTenantsIT {

    private static final List<String> TENANTS = List.of("restored", "cached", "direct");
    private static final int OBJECTS = 10;
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";

    /** A creation whose outcome is unknown is repeated until the object is there. */
    private static final String CREATE =
            """
            for name in %s; do
              until curl -s -o /dev/null -w '%%{http_code}' -H "Authorization: Bearer $TOKEN" \\
                -H 'Content-Type: application/json' -d '{"metadata":{"name":"'$name'"}}' \\
                "$SERVER%s" | grep -x '201\\|409'; do :; done
            done
            """;

    /** Like client-go, it resumes a watch that ends. It prints an error event, so that fails. */
    private static final String WATCH =
            """
            get() { curl -sN -H "Authorization: Bearer $TOKEN" "$SERVER%s$1"; }
            version=$(get | jq -r .metadata.resourceVersion); echo begun
            while :; do
              while read -r next name; do
                echo "$name"; version=$next
                case $name in *-last | null) exit;; esac
              done < <(get "?watch=1&resourceVersion=$version" |
                jq --unbuffered -r '.object.metadata | "\\(.resourceVersion) \\(.name)"')
              kill -0 $PPID
            done
            """;

    private final Map<String, ControlPlane> planes = new LinkedHashMap<>();
    private final Map<String, List<String>> created = new HashMap<>();
    private final Map<String, RunningProgram> watches = new HashMap<>();
    private LocalCluster cluster;
    private Path directory;
    private int rounds;

    @AfterEach
    void stop() {
        watches.values().forEach(RunningProgram::interrupt);
        planes.values().forEach(ControlPlane::close);
        cluster.close();
    }

    @Test
    void oneIsRestoredWhileTheOthersMissNoEvent() throws IOException {
        directory = Distribution.freshDirectory("kube-tenants-files");
        cluster = LocalCluster.started("kube-tenants", 4);
        try (KvClient root = LongTimeoutClient.of(cluster.endpoints())) {
            TestUsers.turnOn(root);
            for (String tenant : TENANTS) {
                cluster.kvctl(
                        0,
                        "keyspace",
                        "create",
                        tenant,
                        "--group=new",
                        "--copies=3",
                        "--max-bytes=1GiB",
                        "--owner=" + tenant);
                created.put(tenant, new ArrayList<>());
                start(tenant);
            }
            for (String tenant : List.of("cached", "direct")) {
                watches.put(tenant, planes.get(tenant).start(WATCH.formatted(MAPS)));
                Polling.await(
                        "the watch has begun", () -> !watches.get(tenant).printed().isEmpty());
            }
            for (String tenant : List.of("cached", "direct"))
                whileCreating(TENANTS, () -> killLeader(root, tenant));
            whileCreating(TENANTS, () -> moveLeadersReplica(root, "direct"));
        }

        Path backup = saveWithEtcdctl("restored");
        List<String> saved = List.copyOf(created.get("restored"));
        whileCreating(TENANTS, () -> {});
        planes.get("restored").close();
        whileCreating(
                List.copyOf(watches.keySet()),
                () ->
                        cluster.kvctl(
                                0,
                                "keyspace",
                                "restore",
                                backup.toString(),
                                "--as=again",
                                "--copies=3",
                                "--owner=restored"));
        start("restored");
        created.put("restored", new ArrayList<>(saved));

        for (String tenant : TENANTS) {
            create(tenant, List.of(tenant + "-last")).awaitEnd().expect(0);
            assertEquals(created.get(tenant).stream().sorted().toList(), list(tenant));
        }
        watches.forEach((tenant, watch) ->
                assertEquals(
                        created.get(tenant),
                        watch.awaitEnd().expect(0).text().lines().skip(1).toList()));
    }

    private void start(String tenant) throws IOException {
        var plane = new ControlPlane(Files.createTempDirectory(directory, tenant));
        planes.put(tenant, plane);
        plane.useCertificate(TestCertificates.get().issueToUser(tenant));
        plane.startApiServer(cluster.endpoints(), tenant.equals("cached"));
        plane.awaitReady();
    }

    private RunningProgram create(String tenant, List<String> names) {
        created.get(tenant).addAll(names);
        return planes.get(tenant).start(CREATE.formatted(String.join(" ", names), MAPS));
    }

    private void whileCreating(List<String> tenants, Runnable step) {
        int round = ++rounds;
        List<RunningProgram> creations =
                tenants.stream()
                        .map(tenant ->
                                create(
                                        tenant,
                                        IntStream.range(0, OBJECTS)
                                                .mapToObj(i -> tenant + "-" + round + "-" + i)
                                                .toList()))
                        .toList();
        Polling.await("an object is there", () -> !creations.getLast().printed().isEmpty());
        step.run();
        creations.forEach(each -> each.awaitEnd().expect(0));
    }

    private static Placement.Group led(KvClient root, String tenant) {
        return Eventually.get(() -> {
            Placement.Group group =
                    root.placement().status().groups().stream()
                            .filter(its -> its.keyspace().equals(tenant))
                            .findAny()
                            .orElseThrow();
            assertFalse(group.leader().isEmpty() || group.move().isPresent());
            return group;
        });
    }

    private void killLeader(KvClient root, String tenant) {
        KvdNode leader = cluster.node(led(root, tenant).leader());
        leader.kill();
        leader.awaitEnd();
        cluster.awaitLeader();
        cluster.startAll();
    }

    private void moveLeadersReplica(KvClient root, String tenant) {
        Placement.Group group = led(root, tenant);
        String free =
                cluster.nodes().stream()
                        .map(KvdNode::id)
                        .filter(id -> !group.replicas().contains(id))
                        .findAny()
                        .orElseThrow();
        cluster.changeMembers("group", "move", "--wait", tenant, group.leader(), free);
    }

    private Path saveWithEtcdctl(String tenant) {
        Path file = directory.resolve(tenant + ".db");
        String command =
                ("%s --endpoints https://%s --cacert %3$s/ca.crt --cert %3$s/tls.crt"
                                + " --key %3$s/tls.key --dial-timeout 1m snapshot save %4$s")
                        .formatted(
                                RequiredTools.find("etcdctl", "etcd-client"),
                                cluster.nodes().getFirst().clientAddress(),
                                TestCertificates.get().issueToUser(tenant),
                                file);
        SystemCommands.run(command.split(" "));
        return file;
    }

    private List<String> list(String tenant) {
        return planes.get(tenant)
                .start("kubectl get configmaps -o json | jq -r '.items[].metadata.name'")
                .awaitEnd()
                .expect(0)
                .text()
                .lines()
                .toList();
    }
}
