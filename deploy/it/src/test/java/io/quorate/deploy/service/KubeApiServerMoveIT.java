package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.BackgroundKvctl;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A real API server of Kubernetes moves from a real etcd to a keyspace, with its revisions. */
@Timeout(900)
@EmbeddedNodes
class KubeApiServerMoveIT {

    private static final int OBJECTS = 1000;

    /** Defines {@code maps QUERY [OPTION...]}, which calls the list of ConfigMaps. */
    private static final String MAPS =
            """
            url=$SERVER/api/v1/namespaces/default/configmaps
            maps() { curl -sS -m 100 -H "Authorization: Bearer $TOKEN" "$url?$1" "${@:2}"; }
            """;

    /** One curl creates them all, several at a time. */
    private static final String CREATE =
            """
            for i in $(seq %d); do
              [[ $i == 1 ]] || echo next
              echo "url = $url"
              echo "header = \\"Authorization: Bearer $TOKEN\\""
              echo 'header = "Content-Type: application/json"'
              echo 'data = {"metadata":{"name":"%s'$i'"},"data":{"a":"b"}}'
              echo fail
            done | curl -sS --fail-early --parallel --parallel-max 16 --config - > /dev/null
            """;

    private static final String VERSIONS =
            "maps '%s' | jq -r '.items[].metadata | .name + \" \" + .resourceVersion'";

    /** The watch ends by itself only if it is refused, so its reader stops at the last line. */
    private static final String WATCH =
            "head -n %d <(maps 'watch=1&resourceVersion=%s' -N 2> /dev/null)"
                    + " | jq -r '.object | .metadata.name // .code'; kill $! || true";

    private final Path directory = Distribution.freshDirectory("kube-move-files");
    private final ControlPlane kubernetes = new ControlPlane(directory);

    @Test
    void objectsKeepTheirVersionsAndWatchesResume() throws IOException {
        String port = "127.0.0.1:" + FreePorts.take();
        try (var etcd = new EtcdProcess(directory);
                var cluster =
                        LocalCluster.started("kube-move", 1, "--etcd-listen", "kube=" + port);
                kubernetes) {
            restart(etcd.address(), false);
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "keyspace", "create", "kube", "--group", "new");
            String move =
                    "import --keyspace kube --from-etcd " + etcd.address() + " --keep-revisions";
            String old;
            List<String> before;
            try (var follower =
                    new BackgroundKvctl(cluster.endpoints(), (move + " --follow").split(" "))) {
                run(CREATE.formatted(OBJECTS - 1, "m"));
                old = run("maps limit=1 | jq -r .metadata.resourceVersion").getFirst();
                run(CREATE.formatted(1, "missed"));
                before = run(VERSIONS.formatted(""));
                assertEquals(OBJECTS, before.size());
                follower.awaitPrinted(" 0 behind");
                kubernetes.close();
                ProgramResult finish = cluster.packagedKvctl(0, move.split(" "));
                Duration least = cluster.packagedKvctl(0, "keyspace", "list").took();
                System.out.printf(
                        "The finish took %d ms, and a 'keyspace list' %d ms: %s",
                        finish.took().toMillis(), least.toMillis(), finish.text());
                follower.awaitEnd().expect(0);
            }
            etcd.kill();

            restart(port, false);
            assertEquals(before, run(VERSIONS.formatted("")));
            run(CREATE.formatted(1, "new"));
            assertEquals(List.of("missed1", "new1"), run(WATCH.formatted(2, old)));

            restart(port, true);
            assertEquals(List.of("410"), run(WATCH.formatted(1, old)));
            List<String> listed = run(VERSIONS.formatted("resourceVersion=" + old));
            assertEquals(OBJECTS + 1, listed.size());
            assertTrue(listed.containsAll(before));
        }
    }

    private void restart(String store, boolean hasCache) throws IOException {
        kubernetes.close();
        kubernetes.startApiServer(store, hasCache);
        kubernetes.awaitReady();
    }

    private List<String> run(String script) {
        return kubernetes.start(MAPS + script).awaitEnd().expect(0).text().lines().toList();
    }
}
