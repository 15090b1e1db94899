package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.MethodDescriptor;
import io.quorate.api.MethodSpecs;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.testkit.QuorateCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * A service on Java 17 runs the manual's examples and {@link EveryCall}, with the distribution's
 * jars of the client, on the oldest and the newest {@link Libraries}. The examples that need JUnit
 * or OpenTelemetry run in other tests. Where no Java 17 is installed, the programs are compiled for
 * it all the same and run on the Java of the build. {@code -Dquorate.client.jdk=DIRECTORY} names
 * another Java.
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
                    "quorum.md",
                    "transactions.md");

    /** The RPCs that {@link EveryCall} does not report. Any other must be added to that program. */
    private static final List<String> NOT_REPORTED =
            List.of(
                    // Only members call these.
                    "Auth/PublishKey",
                    "Auth/ResetRoot",
                    "Diagnostics/Measure",
                    // These are for clients in other languages.
                    "Clients/Forget",
                    "Elections/Observe",
                    "Elections/Resign",
                    "Leases/KeepAlive",
                    "Locks/Unlock",
                    // The client sends this long after it has registered.
                    "Clients/KeepAlive");

    @SuppressWarnings("InlineFormatString") // It is too long to stand in a method.
    private static final String PROGRAM =
            """
            import io.micrometer.core.instrument.MeterRegistry;
            import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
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
                public static void main(String[] arguments) {
                    List<String> endpoints = List.of(arguments[0]);
                    System.out.println(first(endpoints));
                    Bytes owner = Bytes.utf8("owner");
                    Bytes me = Bytes.utf8("me");
                    var patient = RequestOptions.defaults().withTimeout(Duration.ofMinutes(2));
                    var builder = measured(endpoints, new SimpleMeterRegistry());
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
                        client.put(Bytes.utf8("user/1"), me);
                        var changes = new First<WatchUpdate>();
                        var pages = new First<RangePage>();
                        flow(client, Bytes.utf8("user/"), changes, pages);
                        changes.join();
                        System.out.println("users: " + pages.join().kvs().size());
                        try {
                            watch(client);
                        } catch (Applied applied) {
                            System.out.println("applied");
                        }
                    }
                    var secured = secure(Path.of(arguments[1]), List.of(arguments[2]));
                    try (var client = secured.options(patient).build()) {
                        client.keyspaces().create("stock", KeyspaceLimits.NONE);
                        client.keyspaces().createInNewGroup("orders", KeyspaceLimits.NONE);
                        client.keyspace("stock").put(me, me);
                        System.out.println("sold: " + sell(client, me, owner));
                    }
                    var ofThree = KvClient.builder().endpoints(List.of(arguments[3].split(",")));
                    try (var client = ofThree.options(patient).build()) {
                        System.out.println("views: " + quorum(client, owner, me, me));
                    }
                }

                static final class First<T> extends CompletableFuture<T>
                        implements Flow.Subscriber<T> {
                    public void onSubscribe(Flow.Subscription items) { items.request(1); }

                    public void onNext(T item) { complete(item); }

                    public void onError(Throwable why) { completeExceptionally(why); }

                    public void onComplete() { cancel(false); }
                }

                static final class Applied extends RuntimeException {}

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

                static KvClient.Builder measured(List<String> endpoints, MeterRegistry registry) {
                    %13$s
                    return builder;
                }

                static KvClient.Builder secure(Path directory, List<String> endpoints) {
                    %15$s
                    return secured;
                }

                static void lock(KvClient client, Bytes key, Bytes value) { %16$s }

                static void watch(KvClient client) { %17$s }

                static void session(KvClient client, KvClient otherClient, Bytes key, Bytes value) {
                    %18$s
                }

                static long quorum(KvClient client, Bytes key, Bytes value, Bytes milk) {
                    %19$s
                    return views;
                }

                static boolean sell(KvClient client, Bytes pen, Bytes order) {
                    %20$s
                    return isSold;
                }

                static void apply(KeyChange change) { throw new Applied(); }

                static void remember(long revision) {}

                static Bytes merge(List<Bytes> values) { return Bytes.utf8("of " + values.size()); }

                static Bytes key(int i) { return Bytes.utf8("k" + i); }

                static Bytes value(int i) { return Bytes.utf8("v" + i); }
            }
            """;

    @ParameterizedTest
    @EnumSource
    void runsTheGuidesExamples(Libraries libraries) throws IOException {
        Path directory = Distribution.freshDirectory("java-17");
        Path source = directory.resolve("Guide.java");
        Files.writeString(source, PROGRAM.formatted(examples().toArray()));
        List<String> java = compile(libraries, directory, source);
        try (var plain = LocalCluster.started("java-17-cluster", 1);
                var secured = QuorateCluster.ofOneWithTls();
                var three = LocalCluster.startedWithStableLeader("java-17-quorum", 3)) {
            three.awaitNewestVersion();
            for (String type : List.of("counter", "set")) {
                String name = type.equals("set") ? "baskets" : "views";
                three.kvctl(
                        0,
                        "keyspace",
                        "create",
                        name,
                        "--replication=quorum",
                        "--conflict=" + type);
                three.awaitReplicas(name);
            }
            assertEquals(
                    List.of(
                            "hello at revision 1",
                            "Paid.",
                            "claimed: true",
                            "once: true",
                            "cached: red",
                            "last: v99999",
                            "users: 1",
                            "applied",
                            "sold: true",
                            "views: 1"),
                    run(
                            java,
                            "Guide",
                            plain.endpoints(),
                            secured.tlsDirectory().toString(),
                            secured.endpoints().get(0),
                            three.endpoints()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void makesEveryKindOfCall(Libraries libraries) throws IOException {
        Path here = Distribution.project().resolve("deploy/it/src/test/java/io/quorate/deploy");
        List<String> java =
                compile(
                        libraries,
                        Distribution.freshDirectory("every-call"),
                        here.resolve("client/EveryCall.java"),
                        here.resolve("client/EveryMessage.java"));
        List<String> expected =
                MethodSpecs.SERVICES.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .map(MethodDescriptor::getFullMethodName)
                        .filter(name -> !NOT_REPORTED.contains(name.replace("quorate.v1.", "")))
                        .sorted()
                        .toList();
        try (var cluster = QuorateCluster.ofOneWithTls()) {
            String tls = cluster.tlsDirectory().toString();
            assertEquals(
                    expected,
                    run(java, EveryCall.class.getName(), cluster.endpoints().get(0), tls));
        }
    }

    /** As when the jars of gRPC have different versions. No channel can then be made. */
    @Test
    void aMissingPartOfGrpcFailsEachCallByName() throws IOException {
        Path directory = Distribution.freshDirectory("unfit-grpc");
        String program =
                """
                import io.quorate.client.*;

                final class Unfit {
                    public static void main(String[] endpoints) {
                        Bytes key = Bytes.utf8("key");
                        try (var client = KvClient.of(endpoints)) {
                            fail(() -> client.put(key, key));
                            fail(() -> client.pipeline().put(key, key).join());
                            fail(() -> client.watch(WatchQuery.key(key)).next());
                        }
                    }

                    static void fail(Runnable call) {
                        try {
                            call.run();
                        } catch (RuntimeException why) {
                            System.out.println(why.getMessage());
                        }
                    }
                }
                """;
        Path source = Files.writeString(directory.resolve("Unfit.java"), program);
        List<String> java = compile(Libraries.NEWEST, directory, source);
        Path path = directory.resolve("class-path");
        Files.writeString(path, Files.readString(path).replace("grpc-core", "missing"));
        try (var cluster = QuorateCluster.ofOne()) {
            List<String> said = run(java, "Unfit", cluster.endpoints().get(0));
            String named = "not done, INCOMPATIBLE_LIBRARY: java.lang.NoClassDefFoundError";
            assertEquals(
                    3, said.stream().filter(line -> line.contains(named)).count(), said::toString);
        }
    }

    /** Compiles a program for Java 17, and returns the command for it, without its main class. */
    private static List<String> compile(Libraries libraries, Path directory, Path... sources)
            throws IOException {
        String path = directory + File.pathSeparator + libraries.classPath();
        List<String> options =
                List.of("--release=17", "-proc:none", "-cp", path, "-d", directory.toString());
        String[] arguments =
                Stream.concat(options.stream(), Stream.of(sources).map(Path::toString))
                        .toArray(String[]::new);
        var javac = ToolProvider.findFirst("javac").orElseThrow();
        assertEquals(0, javac.run(System.out, System.err, arguments));
        Path jdk = clientsJdk().orElse(Path.of(System.getProperty("java.home")));
        return List.of(
                jdk.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dslf4j.internal.verbosity=ERROR", // no log is set up, and it would say so
                "@" + Files.writeString(directory.resolve("class-path"), "-cp \"" + path + "\""));
    }

    private static List<String> run(List<String> java, String... arguments) {
        List<String> command = Stream.concat(java.stream(), Stream.of(arguments)).toList();
        return SystemCommands.run(command).lines().toList();
    }

    /** The examples of all pages, in order. */
    private static List<String> examples() throws IOException {
        List<String> examples = new ArrayList<>();
        for (String page : PAGES) {
            String text =
                    Files.readString(Distribution.project().resolve("docs/users").resolve(page));
            String[] parts = text.split("```java\n", -1);
            for (int i = 1; i < parts.length; i++) examples.add(parts[i].split("```", 2)[0]);
        }
        return examples;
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
