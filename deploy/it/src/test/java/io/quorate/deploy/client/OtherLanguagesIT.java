package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Python, Node.js and grpcurl, with nothing of Quorate but the files of its distribution. */
@Timeout(300)
@EmbeddedNodes
final class OtherLanguagesIT {

    private static final Path PROTOS = Distribution.home().resolve("proto/src/main/protobuf");
    private static final Path EXAMPLES = Distribution.home().resolve("docs/examples");

    @AutoClose private static LocalCluster cluster;
    private static List<KvdNode> followers;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.startedWithStableLeader("other-languages", 3);
        KvdNode leader = cluster.awaitLeader();
        followers = cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
        // A follower's first connection to its leader may take too long, which grpcurl would show.
        KvdNode writer = followers.getFirst();
        writer.await(
                Duration.ofMinutes(1),
                "forwards writes",
                () ->
                        SystemCommands.succeeds(
                                grpcurl(writer, "quorate.v1.Kv/Put", "{'key':'aw=='}")));
    }

    private static Path libraries() {
        String directory = System.getenv("EXAMPLE_LIBRARIES");
        RequiredTools.require(
                directory != null, "EXAMPLE_LIBRARIES (deploy/ci/example-libraries.sh)");
        return Path.of(directory);
    }

    private static List<String> grpcurl(KvdNode node, String method, String request) {
        return List.of(
                RequiredTools.findFromConda("grpcurl").toString(),
                "-plaintext",
                "-connect-timeout=60",
                "-d=" + request.replace('\'', '"'),
                node.clientAddress(),
                method);
    }

    private static void assertReadsItsWrite(
            String language, String variable, Path program, String example) {
        String printed =
                SystemCommands.run(
                        "env",
                        "no_proxy=127.0.0.1",
                        variable,
                        program.toString(),
                        EXAMPLES.resolve(example).toString(),
                        followers.getFirst().clientAddress(),
                        followers.getLast().clientAddress());
        assertEquals(language + " from " + followers.getLast().id() + " SESSION", printed.strip());
    }

    @Test
    void pythonReadsItsOwnWriteAtAFollower() {
        Path python = libraries().resolve("python/bin/python");
        assertReadsItsWrite("Python", "PYTHONPATH=" + PROTOS, python, "session.py");
    }

    @Test
    void javaScriptReadsItsOwnWriteAtAFollower() {
        String modules = "NODE_PATH=" + libraries().resolve("node_modules");
        assertReadsItsWrite(
                "JavaScript", modules, RequiredTools.find("node", "nodejs"), "session.js");
    }

    @Test
    void protocCompilesTheFilesOfTheDistribution() throws IOException {
        Path generated = Distribution.freshDirectory("other-languages-generated");
        String protoc =
                "%s -m grpc_tools.protoc -I%s --python_out=%s"
                        .formatted(libraries().resolve("python/bin/python"), PROTOS, generated);
        try (var files = Files.walk(PROTOS)) {
            var names = files.filter(Files::isRegularFile).map(Path::toString);
            SystemCommands.run(Stream.concat(Stream.of(protoc.split(" ")), names).toList());
        }
        for (String name : List.of("google/rpc/status", "grpc/health/v1/health", "quorate/v1/kv"))
            assertTrue(Files.exists(generated.resolve(name + "_pb2.py")), name);
    }

    @Test
    void grpcurlContinuesASessionOfKvctlAndShowsOutcomesByReflection() throws IOException {
        Path session = Distribution.freshDirectory("other-languages-session").resolve("token");
        cluster.kvctl(0, "--session", session.toString(), "put", "s", "v");
        String get =
                "{'key':'cw==','context':{'level':'SESSION','session_token':'%s'}}"
                        .formatted(Base64.getEncoder().encodeToString(Files.readAllBytes(session)));

        String found = SystemCommands.run(grpcurl(followers.getLast(), "quorate.v1.Kv/Get", get));
        String refused =
                SystemCommands.fails(grpcurl(followers.getLast(), "quorate.v1.Kv/Get", "{}"));

        assertTrue(found.contains("\"value\": \"dg==\""), found);
        assertTrue(refused.contains("\"outcome\": \"NOT_DONE\""), refused);
    }
}
