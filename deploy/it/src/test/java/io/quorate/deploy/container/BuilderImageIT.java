package io.quorate.deploy.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The compose file builds its image from the sources alone, as on a host that has only Docker. */
@WithDocker
@RunsAlone
class BuilderImageIT {

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);
    private static final String VERSION = "it-" + ProcessHandle.current().pid() + "-sources";
    private static final String BUILDER = "quorate-builder:" + VERSION;
    private static final String COMMIT = "0123456789ab";

    @Test
    void aTreeThatWasNeverBuiltBecomesAClusterThatServes(@TempDir Path tree) {
        SystemCommands.run(
                "sh",
                "-c",
                "tar -C \"$0\" --exclude=target --exclude=.git -c . | tar -C \"$1\" -x",
                Distribution.project().toString(),
                tree.toString());
        var environment =
                Map.of(
                        "QUORATE_VERSION",
                        VERSION,
                        "QUORATE_BUILDER",
                        BUILDER,
                        "QUORATE_COMMIT",
                        COMMIT);
        String script = tree.resolve("deploy/ci/builder-image.sh").toString();
        String file = tree.resolve("docker-compose.yml").toString();
        try {
            Docker.run(Map.of(), List.of(script, BUILDER), BUILD_TIMEOUT).orFail();
            Docker.run(
                            environment,
                            List.of("docker-compose", "--file", file, "build", "n1"),
                            BUILD_TIMEOUT)
                    .orFail();
            try (var cluster = new ComposeCluster("sources", VERSION)) {
                cluster.kvctl("n1", "put", "greeting", "hello");
                assertEquals("hello", cluster.kvctl("n2", "get", "greeting").output().strip());
                String status = cluster.kvctl("n3", "status", "--output", "json").output();
                assertTrue(status.contains("\"build_commit\":\"" + COMMIT + "\""), status);
            }
        } finally {
            Docker.run("image", "rm", "--force", "quorate:" + VERSION, BUILDER);
        }
    }
}
