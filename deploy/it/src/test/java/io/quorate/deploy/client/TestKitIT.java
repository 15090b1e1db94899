package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.RequestOptions;
import io.quorate.client.Tls;
import io.quorate.deploy.container.Image;
import io.quorate.deploy.container.WithDocker;
import io.quorate.deploy.harness.Distribution;
import io.quorate.testkit.QuorateCluster;
import io.quorate.testkit.QuorateExtension;
import io.quorate.testkit.process.Orphans;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.testcontainers.DockerClientFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The test kit for users' programs, with the distribution and with the image. */
@Timeout(240)
final class TestKitIT {

    private static final String HOME = "quorate.home";
    private static final Bytes KEY = Bytes.utf8("greeting");

    @BeforeAll
    static void nameTheDistribution() {
        System.setProperty(HOME, Distribution.home().toString());
    }

    @AfterAll
    static void forgetTheDistribution() {
        System.clearProperty(HOME);
    }

    @Test
    void membersThatWereKilledHaveAllWritesAfterTheirRestart() {
        try (var cluster = QuorateCluster.ofThree()) {
            KvClient client = cluster.client().exactlyOnce();
            client.put(KEY, Bytes.utf8("hello"));
            int leader = cluster.leader();
            cluster.kill(leader);
            assertNotEquals(leader, cluster.leader());
            long revision = client.put(KEY, Bytes.utf8("hello again")).header().revision();
            cluster.restart(leader);
            assertAllHave("hello again", revision, cluster);
            for (int number = 1; number <= 3; number++) cluster.kill(number);
            assertThrows(IllegalStateException.class, cluster::leader);
            for (int number = 1; number <= 3; number++) cluster.restart(number);
            assertAllHave("hello again", revision, cluster);
        }
    }

    @Test
    void aClusterWithTlsServesOnlyClientsWithItsCertificate() {
        try (var cluster = QuorateCluster.ofThreeWithTls()) {
            assertDemandsTls(cluster);
        }
    }

    private static void assertDemandsTls(QuorateCluster cluster) {
        cluster.client().exactlyOnce().put(KEY, Bytes.utf8("hello"));
        var builder = KvClient.builder().endpoints(cluster.endpoints());
        Path directory = cluster.tlsDirectory();
        builder.options(cluster.client().options()).tls(Tls.fromDirectory(directory));
        try (var own = builder.build()) {
            assertTrue(own.get(KEY).kv().isPresent());
        }
        builder.options(RequestOptions.defaults().withTimeout(Duration.ofMillis(500)));
        try (var nameless = builder.tls(Tls.fromFiles(directory.resolve("ca.crt"))).build()) {
            assertThrows(NotDoneException.class, () -> nameless.get(KEY));
        }
    }

    private static void assertAllHave(String value, long revision, QuorateCluster cluster) {
        for (String endpoint : cluster.endpoints()) {
            assertEquals(Optional.of(value), readAt(revision, endpoint), endpoint);
        }
    }

    @Test
    void aPausedMemberAnswersOnceItIsResumed() {
        try (var cluster = QuorateCluster.ofThree()) {
            KvClient client = cluster.client().exactlyOnce();
            client.put(KEY, Bytes.utf8("hello"));
            int leader = cluster.leader();
            String paused = cluster.endpoints().get(leader - 1);
            cluster.pause(leader);
            assertThrows(
                    NotDoneException.class,
                    () -> read(paused, Consistency.EVENTUAL, Duration.ofSeconds(1)));
            Header again = client.put(KEY, Bytes.utf8("hello again")).header();
            int next = cluster.leader();
            cluster.resume(leader);
            if (cluster.leader() != next) {
                long term = client.put(KEY, Bytes.EMPTY).header().term();
                assertTrue(term > again.term(), "only an election makes another the leader");
            }
            assertEquals(Optional.of("hello again"), readAt(again.revision(), paused));
        }
    }

    /** What this member has stored: any member answers such a read, and waits for the revision. */
    private static Optional<String> readAt(long revision, String endpoint) {
        return read(endpoint, Consistency.atRevision(revision), Duration.ofMinutes(1));
    }

    private static Optional<String> read(String endpoint, Consistency level, Duration timeout) {
        var options = RequestOptions.defaults().withConsistency(level).withTimeout(timeout);
        var builder = KvClient.builder().endpoints(List.of(endpoint)).options(options);
        try (var client = builder.build()) {
            return client.get(KEY).kv().map(KeyValue::value).flatMap(Bytes::text);
        }
    }

    /** A program that is killed while it has a cluster. */
    static final class Killed {
        public static void main(String[] none) throws InterruptedException {
            System.out.println(QuorateCluster.ofOne().endpoints().get(0));
            Thread.currentThread().join(); // for ever
        }
    }

    @Test
    void aClusterEndsWithItsJvmAndLeavesNoFile() throws IOException {
        Path temporary = Distribution.freshDirectory("test-kit");
        Process jvm =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-Djava.io.tmpdir=" + temporary,
                                "-D" + HOME + "=" + Distribution.home(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Killed.class.getName())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        Orphans.watch(jvm);
        String endpoint = jvm.inputReader().readLine();
        assertTrue(isListening(endpoint));
        jvm.destroyForcibly();
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (isListening(endpoint) || !isEmpty(temporary)) {
            assertTrue(System.nanoTime() - end < 0, "the cluster outlives its JVM");
        }
    }

    private static boolean isListening(String endpoint) {
        int port = Integer.parseInt(endpoint.split(":", -1)[1]);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    @Nested
    @WithDocker
    @Timeout(600)
    final class WithTheImage {

        private static final String IMAGE = "quorate.image";

        @AfterAll
        static void forgetTheImage() {
            System.clearProperty(IMAGE);
        }

        @Test
        void theImageMakesTheCertificatesOfItsContainers() {
            System.setProperty(IMAGE, Image.tag());
            try (var cluster = QuorateCluster.ofOneWithTls()) {
                assertDemandsTls(cluster);
            }
        }

        @Test
        void containersKeepTheirDataAndAddressesUntilTheClusterEnds() {
            System.setProperty(IMAGE, Image.tag());
            var engine = DockerClientFactory.instance().client();
            var containers =
                    engine.listContainersCmd()
                            .withShowAll(true)
                            .withAncestorFilter(List.of(Image.tag()));
            int before = containers.exec().size();
            try (var cluster = QuorateCluster.ofThree()) {
                assertEquals(before + 3, containers.exec().size());
                KvClient client = cluster.client().exactlyOnce();
                int first = cluster.leader();
                cluster.pause(first);
                int second = cluster.leader();
                long revision = client.put(KEY, Bytes.utf8("hello")).header().revision();
                cluster.resume(first);
                cluster.pause(second);
                cluster.kill(second);
                cluster.resume(second); // nothing is left to resume
                cluster.restart(second);
                assertAllHave("hello", revision, cluster);
            }
            assertEquals(before, containers.exec().size());
        }
    }

    @Nested
    final class WithAStaticField {

        @RegisterExtension
        static final QuorateExtension QUORATE = new QuorateExtension(QuorateCluster::ofOne);

        private static final Set<QuorateCluster> SEEN = new HashSet<>();

        @RepeatedTest(2)
        void allTestsShareACluster(QuorateCluster cluster) {
            try (KvClient client = cluster.client()) {
                client.get(KEY); // although the test before has closed it
            }
            SEEN.add(cluster);
            assertEquals(1, SEEN.size());
        }

        @Nested
        final class AndANestedClass {

            @Test
            void thatSharesItToo(QuorateCluster cluster) {
                SEEN.add(cluster);
                assertEquals(1, SEEN.size());
                assertTrue(isListening(cluster.endpoints().get(0)));
            }
        }
    }

    @Nested
    final class WithAnInstanceField {

        @RegisterExtension
        final QuorateExtension quorate = new QuorateExtension(QuorateCluster::ofOne);

        private static final List<String> EARLIER = new ArrayList<>();

        @RepeatedTest(2)
        void eachTestHasAClusterThatEndsWithIt(QuorateCluster cluster) {
            for (String endpoint : EARLIER) assertFalse(isListening(endpoint), endpoint);
            assertTrue(isListening(cluster.endpoints().get(0)));
            EARLIER.addAll(cluster.endpoints());
        }
    }
}
