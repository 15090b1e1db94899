package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.GetResult;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.RequestOptions;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.core.Floors;
import io.quorate.client.core.Floors.Place;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TestCertificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sessions across real nodes: a member that lags behind a session serves it no stale data. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@EmbeddedNodes
class SessionIT {

    private static final Bytes KEY = Bytes.utf8("k");
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private final List<KvClient> opened = new ArrayList<>();
    private LocalCluster cluster;
    private Path directory;
    private KvdNode leader;
    private KvdNode follower;
    private KvClient client;
    private KvClient near;

    @BeforeAll
    void start() {
        cluster = LocalCluster.startedWithStableLeader("session", 3);
        directory = cluster.node("n1").dataDir().getParent();
    }

    @BeforeEach
    void connect() {
        leader = cluster.awaitLeader();
        follower = cluster.nodes().stream().filter(node -> node != leader).findFirst().get();
        client = client(cluster.endpoints(), DEADLINE);
        near = client(follower.clientAddress(), DEADLINE);
    }

    @AfterEach
    void disconnect() {
        opened.forEach(KvClient::close);
        opened.clear();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private KvClient client(String endpoints, Duration timeout) {
        var made =
                TestCertificates.clientBuilder()
                        .endpoints(List.of(endpoints.split(",")))
                        .options(RequestOptions.defaults().withTimeout(timeout))
                        .build();
        opened.add(made);
        return made;
    }

    private static Optional<String> value(GetResult result) {
        return result.kv().map(KeyValue::value).flatMap(Bytes::text);
    }

    private Optional<String> eventually() {
        return value(at(near, Consistency.EVENTUAL).get(KEY));
    }

    private static KvClient at(KvClient client, Consistency level) {
        return client.with(client.options().withConsistency(level));
    }

    @Test
    void aFollowerAnswersASessionWithAllThatItHasMetElsewhere() {
        Session here = client.session();
        for (int i = 0; i < 50; i++) {
            here.put(KEY, Bytes.utf8("v" + i));
            Session there = near.session(Token.parse(here.token().toString()));
            GetResult result = there.get(KEY);
            assertEquals(Optional.of("v" + i), value(result));
            assertEquals(follower.id(), result.header().node());
            assertInstanceOf(Consistency.InSession.class, result.header().level().get());
            here.merge(there.token());
        }
    }

    @Test
    void aFollowerThatWasPausedShowsASessionNothingOfBefore() {
        Session here = client.session();
        here.put(KEY, Bytes.utf8("old"));
        assertEquals(Optional.of("old"), value(near.session(here.token()).get(KEY)));
        for (int i = 0; i < 5; i++) {
            follower.pause();
            here.put(KEY, Bytes.utf8("new" + i));
            var asked = near.session(here.token()).getAsync(KEY);
            follower.resume();
            assertEquals(Optional.of("new" + i), value(asked.join()));
        }
    }

    @Test
    void aFollowerThatIsBehindSaysSoUntilItHasCaughtUp() throws IOException {
        Path file = directory.resolve("mine");
        cluster.kvctl(0, "put", "--session", file.toString(), "k", "old");
        near.session(token(file)).get(KEY);
        follower.terminate();
        cluster.kvctl(0, "put", "--session", file.toString(), "k", "new");
        for (KvdNode node : cluster.nodes()) {
            if (node == follower) continue;
            node.kill();
            node.awaitEnd();
        }
        cluster.start(follower);
        follower.awaitLive();

        assertEquals(Optional.of("old"), eventually(), "the violation, without a session");
        KvClient hasty = client(follower.clientAddress(), Duration.ofSeconds(2));
        Session session = hasty.session(token(file));
        awaitRefusal(Reason.BEHIND, () -> session.get(KEY));
        follower.await(DEADLINE, "tells kvctl that it is behind", () -> isBehind(file));
        KvClient fresh = at(hasty, Consistency.bounded(Duration.ofSeconds(10)));
        awaitRefusal(Reason.NO_LEADER, () -> fresh.get(KEY)); // It cannot know how stale it is.

        cluster.startAll();
        assertEquals(Optional.of("new"), value(near.session(token(file)).get(KEY)));
        follower.await(
                DEADLINE, "shows the new value", () -> eventually().equals(Optional.of("new")));
    }

    /** Every such read must fail. If the follower stalls, a hasty one does not hear the reason. */
    private void awaitRefusal(Reason reason, Executable read) {
        follower.await(
                DEADLINE,
                "refuses with " + reason,
                () -> assertThrows(NotDoneException.class, read).reason() == reason);
    }

    private boolean isBehind(Path session) {
        String[] get = {
            "--timeout", "2s", "-o", "json", "get", "--session", session.toString(), "k"
        };
        ProgramResult refused = InProcessKvctl.kvctl(follower.clientAddress(), get).expect(3);
        return refused.err().contains("\"reason\":\"BEHIND\"");
    }

    @Test
    void aBoundedReadSaysHowStaleItMayBeAndIsServedByTheFollower() {
        client.put(KEY, Bytes.utf8("v"));
        Duration second = Duration.ofSeconds(1);
        long putNanos = System.nanoTime();
        KvClient fresh = at(near, Consistency.bounded(second));
        boolean isOld = false;
        for (int i = 0; i < 50 || !isOld; i++) {
            isOld = System.nanoTime() - putNanos > second.toNanos();
            GetResult result = fresh.get(KEY);
            assertEquals(follower.id(), result.header().node());
            var met = assertInstanceOf(Consistency.Bounded.class, result.header().level().get());
            assertTrue(met.staleness().compareTo(second) <= 0, met.staleness() + "");
            if (isOld) assertEquals(Optional.of("v"), value(result), "it was put long enough ago");
        }
        ProgramResult explained =
                cluster.kvctl(0, "get", "--max-staleness", "1h", "--explain", "k");
        assertTrue(explained.err().contains("bounded: it shows every write"), explained.toString());
    }

    @Test
    void aTokenThatIsNotThisClustersIsRefusedByName() throws IOException {
        var header = client.put(KEY, Bytes.utf8("v")).header();
        long clusterId = header.clusterId();
        Token foreign = token(new Place(clusterId + 1, 0, 1));
        Token later = token(new Place(clusterId, 1, 1));
        Token future = token(new Place(clusterId, 0, header.revision() + 1_000));
        for (KvClient asked : List.of(client, near)) {
            assertEquals(Reason.FOREIGN_TOKEN, refused(asked, foreign));
            assertEquals(Reason.OTHER_EPOCH, refused(asked, later));
            assertEquals(Reason.FUTURE_FLOOR, refused(asked, future));
        }
        Path file = directory.resolve("cut");
        String text = client.session(foreign).token().toString();
        Files.writeString(file, text.substring(0, text.length() - 3));
        ProgramResult cut = cluster.kvctl(2, "get", "--session", file.toString(), "k");
        assertTrue(cut.err().contains("no session token"), cut.toString());
        Files.writeString(file, future.toString());
        ProgramResult forged = cluster.kvctl(1, "get", "--session", file.toString(), "k");
        assertTrue(forged.err().contains("ahead of the cluster's data"), forged.toString());
    }

    private static Token token(Place read) {
        return Token.of(Floors.NONE.afterRead(read));
    }

    private static Token token(Path file) throws IOException {
        return Token.parse(Files.readString(file));
    }

    private static Reason refused(KvClient client, Token token) {
        Session session = client.session(token);
        return assertThrows(NotDoneException.class, () -> session.get(KEY)).reason();
    }
}
