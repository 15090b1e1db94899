package io.quorate.deploy.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Bytes;
import io.quorate.client.GetResult;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.ReleasedKvctl;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the commands of released kvctls that touch a keyspace, in every kind of keyspace. Each is
 * right, or is refused with an error.
 */
@Timeout(600)
@EmbeddedNodes
class ReleasedKvctlIT {

    /** A kind of keyspace: the options that create it, and its names in {@link #COMMANDS}. */
    private record Kind(String options, List<String> names) {}

    private static final List<Kind> KINDS =
            List.of(
                    new Kind("", List.of("first", "consensus")),
                    new Kind("--group new", List.of("own", "consensus")),
                    new Kind("--group new --copies 1", List.of("placed", "consensus")),
                    new Kind(
                            "--partitions 2 --partition-depth 1 --copies 1",
                            List.of("split", "consensus")),
                    new Kind("--replication quorum", List.of("ring")));

    /**
     * The columns are a command, a pattern for its whole output, and where it is refused: in a kind
     * of keyspace, with a release, or with both. A tilde is a space within an argument. The keys
     * below a/ are in partition 0, which is not written at first, and those below c/ in partition
     * 1.
     */
    private static final String COMMANDS =
            """
            put c/1 x                                   | stored.*             |
            export                                      | .*"key":"c/1".*      | split-0.3.0
            export --prefix c/                          | .*"key":"c/1".*      | split-0.3.0
            get a/none c/1                              | c/1\\tx              | split-0.3.0
            put a/1 y                                   | stored.*             |
            get c/1                                     | x                    |
            get a/1 c/1                                 | a/1\\ty.c/1\\tx      | split-0.3.0
            get --revision {revision} c/1               | x                    | ring split-0.3.0
            range --prefix=                             | a/1\\ty.c/1\\tx      |
            range --prefix= --count                     | 2                    |
            range --prefix= --order desc --limit 1      | c/1\\tx              | ring
            range --prefix= --session {own}.session     | a/1\\ty.c/1\\tx      | split-0.3.0
            ls                                          | a/.c/                | 0.3.0
            watch --prefix= --from {first} --count 2    | .*c/1.*a/1.*         | ring split
            watch --prefix c/ --from {first} --count 1  | .*c/1.*              | ring
            keyspace alter {name} --max-value-bytes 999 | .*999.*              |
            keyspace describe {name} -o json            | .*"keys":2,.*        |
            keyspace list                               | .*{name}.*           |
            keyspace save {name} {own}.saved            | .*2 keys.*           | 0.3.0 ring split
            put c/1 wrong                               | stored.*             |
            rewind --prefix= --to-revision {revision}   | .*1 key put.*        | ring split
            rewind --prefix c/ --to-revision {revision} | rewound.*            | ring split-0.3.0
            compact {revision} --keyspace {name} --partition-key c | .*given up.* | 0.3.0 ring
            compact {next} --keyspace {name}            | .*given up.*         | ring split
            digest --keyspace {name}                    | .*nobody differs.*   | ring
            incr c/n 2                                  | 2                    | ring
            txn put~c/2~z;get~c/n                       | .*c/n\\t2.*          | ring
            txn put~a/2~z;get~c/n                       | .*c/n\\t2.*          | ring split
            put --if-absent c/3 z                       | stored.*             | ring
            put --ttl 1h c/4 z                          | stored.*             |
            put --file {files}/pairs                    | stored 2 keys.*      | split-0.3.0
            import {files}/lines                        | .*2 keys.*           | split-0.3.0
            lease grant 1h --id 4711                    | 4711                 | ring split-0.4.0
            put --lease 4711 a/5 z                      | stored.*             | ring split-0.4.0
            lease ttl 4711                              | .*4711.*             | ring split-0.4.0
            lease keep-alive --once 4711                | .*4711.*             | ring split-0.4.0
            lease list                                  | .*4711.*             | ring split
            lease list --partition-key c                | .*\\d.*              | 0.3.0 ring
            lease revoke 4711                           | .*1 key.*            | ring split-0.4.0
            lock a/lock -- true                         |                      | ring
            lock c/lock -- true                         |                      | ring split-0.3.0
            sadd c/set x                                |                      | consensus ring
            srem c/set x                                |                      | consensus ring
            resolve c/1 x                               | .*                   |
            keyspace repair {name}                      | .*                   | consensus
            delete a/1 c/1                              | deleted 2 keys.*     | split-0.3.0
            delete c/4                                  | deleted.*            |
            delete --prefix=                            | deleted \\d+ keys.*  |
            range --prefix= --count                     | 0                    |
            keyspace delete {name}                      | .*deleted.*          |
            """;

    private static final Pattern ERROR = Pattern.compile("(?m)^kvctl(?!.*there is no key).*");

    private static ReleasedKvctl third;
    private static ReleasedKvctl fourth;

    @TempDir private Path files;

    /** If this class runs alone, it may compile the releases here, outside the timeout. */
    @BeforeAll
    static void loadReleases() throws IOException {
        third = new ReleasedKvctl(ReleasedDistribution.THIRD);
        fourth = new ReleasedKvctl(ReleasedDistribution.FOURTH);
    }

    @Test
    void eachCommandIsRightOrRefused()
            throws IOException, InterruptedException, ExecutionException {
        Files.writeString(files.resolve("pairs"), "a/pair\tz\nc/pair\tz\n");
        Files.writeString(
                files.resolve("lines"),
                "{\"key\":\"a/line\",\"value\":\"z\"}\n{\"key\":\"c/line\",\"value\":\"z\"}\n");
        try (var cluster = LocalCluster.startedWithStableLeader("released-kvctl", 3);
                var threads = Executors.newCachedThreadPool()) {
            // A move could leave the outcome of a command unknown.
            cluster.kvctl(0, "placement", "pause");
            List<Future<List<String>>> runs = new ArrayList<>();
            for (Kind kind : KINDS) {
                // Two runs in group 1 would compact each other's revisions.
                runs.add(
                        threads.submit(() ->
                                Stream.concat(
                                                run(cluster, third, "0.3.0", kind).stream(),
                                                run(cluster, fourth, "0.4.0", kind).stream())
                                        .toList()));
            }
            List<String> faults = new ArrayList<>();
            for (Future<List<String>> run : runs) faults.addAll(run.get());
            assertEquals("", String.join("\n", faults));
        }
    }

    /** Runs all commands in a new keyspace, and describes each that ends otherwise than listed. */
    private List<String> run(LocalCluster cluster, ReleasedKvctl kvctl, String release, Kind kind) {
        String name = kind.names().getFirst() + "-" + release;
        cluster.kvctl(0, words("keyspace create " + name + " " + kind.options()));
        List<String> tags = new ArrayList<>(kind.names());
        Collections.addAll(tags, release, name);
        List<String> faults = new ArrayList<>();
        long first = 1;
        long revision = 1;
        try (KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            for (String line : COMMANDS.lines().toList()) {
                String[] columns = filled(line, name, first, revision).split("\\|", -1);
                ProgramResult ended = kvctl.run(cluster.endpoints(), name, words(columns[0]));
                boolean isRefused = ended.exitCode() != 0 && ERROR.matcher(ended.err()).find();
                boolean isAsListed =
                        Collections.disjoint(tags, List.of(words(columns[2])))
                                ? !isRefused && matches(columns[1], ended.text())
                                : isRefused;
                if (!isAsListed) faults.add(name + ": " + columns[0].strip() + ": " + ended);
                if (line.startsWith("put a/1")) {
                    GetResult read = client.keyspace(name).get(Bytes.utf8("c/1"));
                    first = Math.max(1, read.kv().orElseThrow().modRevision());
                    revision = Math.max(1, read.header().revision());
                }
            }
        }
        return faults;
    }

    /** The key c/1 was put at {@code first}. Its group was at {@code revision} after two puts. */
    private String filled(String line, String name, long first, long revision) {
        return line.replace("{name}", name)
                .replace("{files}", files.toString())
                .replace("{own}", files.resolve(name).toString())
                .replace("{revision}", Long.toString(revision))
                .replace("{first}", Long.toString(first))
                .replace("{next}", Long.toString(revision + 1));
    }

    private static boolean matches(String pattern, String output) {
        return Pattern.compile(pattern.strip(), Pattern.DOTALL).matcher(output.strip()).matches();
    }

    private static String[] words(String text) {
        return Stream.of(text.strip().split(" +", -1))
                .map(word -> word.replace('~', ' '))
                .toArray(String[]::new);
    }
}
