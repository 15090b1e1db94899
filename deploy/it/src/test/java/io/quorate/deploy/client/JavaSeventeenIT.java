package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A service on Java 17 runs the examples of docs/users/client.md, and some of other pages, against
 * a cluster. It compiles the others too, unless they need another library. Where no Java 17 is
 * installed, the program is compiled for it all the same and runs on the Java of the build. {@code
 * -Dquorate.client.jdk=DIRECTORY} names another Java.
 */
@Timeout(240)
@EmbeddedNodes
final class JavaSeventeenIT {

    private static final Path INSTALLED = Path.of("/usr/lib/jvm");

    private static final List<String> PAGES =
            List.of(
                    "client.md",
                    "client-reference.md",
                    "locks.md",
                    "watch.md",
                    "sessions.md",
                    "quorum.md");

    private static final String PROGRAM =
            """
            import io.quorate.client.*;
            import io.quorate.client.core.Guarantee;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.EnumSet;
            import java.util.List;
            import java.util.Optional;
            import java.util.concurrent.CompletableFuture;
            import java.util.concurrent.Flow;

            final class Guide {
                public static void main(String[] endpoints) {
                    System.out.println(first(List.of(endpoints)));
                    Bytes owner = Bytes.utf8("owner");
                    Bytes me = Bytes.utf8("me");
                    var patient = RequestOptions.defaults().withTimeout(Duration.ofMinutes(2));
                    var builder = KvClient.builder().endpoints(List.of(endpoints));
                    try (var client = builder.options(patient).build()) {
                        System.out.println(pay(client, Bytes.utf8("order"), Bytes.utf8("paid")));
                        show(client, Optional.empty(), Bytes.utf8("user"), me);
                        report(client, Bytes.utf8("report"), me);
                        System.out.println("claimed: " + claim(client, owner, me).succeeded());
                        lend(client, owner, me);
                        lock(client, Bytes.utf8("job"), me);
                        session(client, client, Bytes.utf8("cart"), me);
                        hold(client, Bytes.utf8("address"), me);
                        var claim = Txn.when(Compare.exists(owner)).then(Txn.put(owner, me));
                        System.out.println("once: " + once(client, claim).succeeded());
                        Bytes colour = Bytes.utf8("app/colour");
                        KeyValue red = cached(client, Bytes.utf8("app/"), colour).orElseThrow();
                        System.out.println("cached: " + red.value().text().orElseThrow());
                        KeyValue last = last(client).join().kv().orElseThrow();
                        System.out.println("last: " + last.value().text().orElseThrow());
                    }
                }

                static String first(List<String> endpoints) { %1$s }

                static String pay(KvClient client, Bytes order, Bytes paid) { %2$s }

                static String show(
                        KvClient client, Optional<String> cookie, Bytes name, Bytes value) {
                    %3$s
                    return nextCookie;
                }

                static void report(KvClient client, Bytes report, Bytes content) { %4$s }

                static Optional<KeyValue> cached(KvClient client, Bytes prefix, Bytes colour) {
                    %5$s
                }

                static CompletableFuture<GetResult> last(KvClient client) { %6$s return last; }

                static TxnResult claim(KvClient client, Bytes owner, Bytes me) {
                    %8$s
                    return result;
                }

                static void lend(KvClient client, Bytes owner, Bytes me) { %9$s }

                static void hold(KvClient client, Bytes address, Bytes me) { %10$s }

                static void work() {}

                static void stopWork() {}

                static TxnResult once(KvClient client, Txn claim) { %11$s return result; }

                static void flow(
                        KvClient client,
                        Bytes users,
                        Flow.Subscriber<WatchUpdate> changes,
                        Flow.Subscriber<RangePage> pages) { %12$s }

                static void secure(Path directory, List<String> endpoints) { %15$s }

                static void lock(KvClient client, Bytes key, Bytes value) { %16$s }

                static void watch(KvClient client) { %17$s }

                static void session(KvClient client, KvClient otherClient, Bytes key, Bytes value) {
                    %18$s
                }

                static void quorum(KvClient client, Bytes key, Bytes value, Bytes milk) { %19$s }

                static void apply(KeyChange change) {}

                static void remember(long revision) {}

                static Bytes merge(List<Bytes> values) { return values.get(0); }

                static Bytes key(int i) { return Bytes.utf8("k" + i); }

                static Bytes value(int i) { return Bytes.utf8("v" + i); }
            }
            """;

    @Test
    void runsTheGuidesExamples() throws IOException {
        Path directory = Distribution.freshDirectory("java-17");
        Path source = directory.resolve("Guide.java");
        Files.writeString(source, PROGRAM.formatted(examples().toArray()));
        String libraries = libraries();
        Path jdk = Path.of(System.getProperty("java.home"));
        SystemCommands.run(
                jdk.resolve("bin/javac").toString(),
                "--release",
                "17",
                "-proc:none",
                "-cp",
                libraries,
                "-d",
                directory.toString(),
                source.toString());
        try (var cluster = LocalCluster.started("java-17-cluster", 1)) {
            List<String> run = new ArrayList<>();
            run.add(clientsJdk().orElse(jdk).resolve("bin/java").toString());
            run.add("-Dslf4j.internal.verbosity=ERROR"); // no log is set up, and it would say so
            run.addAll(List.of("-cp", directory + File.pathSeparator + libraries, "Guide"));
            run.addAll(Arrays.asList(cluster.endpoints().split(",")));
            List<String> said = SystemCommands.run(run).lines().toList();
            assertEquals(
                    List.of(
                            "hello at revision 1",
                            "Paid.",
                            "claimed: true",
                            "once: true",
                            "cached: red",
                            "last: v99999"),
                    said);
        }
    }

    /** The examples of all pages, in order. */
    private static List<String> examples() throws IOException {
        List<String> examples = new ArrayList<>();
        for (String page : PAGES) {
            String text =
                    Files.readString(Distribution.project().resolve("docs/users").resolve(page));
            String[] parts = text.split("```java\n");
            for (int i = 1; i < parts.length; i++) examples.add(parts[i].split("```")[0]);
        }
        return examples;
    }

    /** What kvctl needs: the client with its libraries is among it, kvctl itself is not. */
    private static String libraries() throws IOException {
        Path lib = Distribution.home().resolve("lib");
        try (var kvctl = new JarFile(lib.resolve("kvctl.jar").toFile())) {
            String jars = kvctl.getManifest().getMainAttributes().getValue("Class-Path");
            return Arrays.stream(jars.split(" "))
                    .map(jar -> lib.resolve(jar).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    static Optional<Path> clientsJdk() throws IOException {
        String named = System.getProperty("quorate.client.jdk");
        if (named != null) return Optional.of(Path.of(named));
        if (!Files.isDirectory(INSTALLED)) return Optional.empty();
        try (Stream<Path> homes = Files.list(INSTALLED)) {
            return homes.filter(home -> home.getFileName().toString().contains("17"))
                    .filter(home -> Files.isExecutable(home.resolve("bin/java")))
                    .findFirst();
        }
    }
}
