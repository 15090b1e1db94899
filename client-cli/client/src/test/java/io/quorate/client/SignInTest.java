package io.quorate.client;

import static io.quorate.fake.FakeUsers.API_KEY;
import static io.quorate.fake.FakeUsers.PASSWORD;
import static io.quorate.fake.FakeUsers.USER;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.net.PlainTextGuard;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeMember;
import io.quorate.fake.FakeUsers;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.UsersGrpc;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** How a client gets, shares and replaces its token, and what its streams do when that ends. */
final class SignInTest extends ClientCases {

    private static final Behaviour UNAUTHENTICATED = Behaviour.refuse(ErrorReason.UNAUTHENTICATED);

    private final FakeUsers users = cluster.users;
    private final SentRequests sent = new SentRequests();

    @BeforeEach
    void turnUsersOn() {
        users.areOn = true;
    }

    private KvClient.Builder builder(Credentials credentials) {
        return KvClient.builder()
                .endpoints(List.of(cluster.member(1).address()))
                .options(RequestOptions.defaults().withTimeout(Duration.ofSeconds(20)))
                .credentials(credentials);
    }

    private KvClient open(KvClient.Builder builder) {
        opened.add(builder.build());
        return opened.getLast();
    }

    private KvClient alice() {
        return open(builder(Credentials.password(USER, PASSWORD)));
    }

    private static KvException assertNotDone(Reason reason, Executable call) {
        var failed = assertThrows(NotDoneException.class, call);
        assertEquals(reason, failed.reason(), failed.getMessage());
        return failed;
    }

    @Test
    void allCallsMembersAndConnectionsShareOneToken() {
        KvClient client = alice();
        assertEquals(0, users.signIns.get());
        IntStream.range(0, 200)
                .mapToObj(_ -> client.putAsync(KEY, VALUE))
                .toList()
                .forEach(CompletableFuture::join);
        for (FakeMember member : cluster.members()) client.statusAsync(member.address()).join();
        cluster.member(1).script(new Behaviour.Cut());
        client.get(KEY);
        assertEquals(1, users.signIns.get());
        assertEquals(0, users.refusals.get());
    }

    @Test
    void aClientWithTheSecurityOfAnotherBeginsWithItsToken() {
        KvClient first = alice();
        var builder = KvClient.builder().endpoints(cluster.addresses()).securityOf(first);
        builder.options(first.options());
        first.put(KEY, VALUE);
        KvClient second = open(builder);
        second.put(KEY, VALUE);
        assertEquals(1, users.signIns.get());

        users.signOut();
        first.close();
        second.put(KEY, VALUE);
        assertEquals(2, users.signIns.get());
    }

    @Test
    void butNotIfItIsGivenOtherCredentials() {
        KvClient first = alice();
        first.put(KEY, VALUE);
        var wrong = Credentials.password(USER, "wrong horse");
        KvClient second = open(builder(wrong).securityOf(first).credentials(wrong));
        assertNotDone(Reason.UNAUTHENTICATED, () -> second.put(KEY, VALUE));
    }

    @Test
    void norDoesItStayAnonymousBecauseTheOtherWas() {
        users.areOn = false;
        users.servesAnonymous = true;
        KvClient first = alice();
        first.put(KEY, VALUE);
        users.areOn = true;
        open(builder(Credentials.apiKey(API_KEY)).securityOf(first)).put(KEY, VALUE);
        assertTrue(users.lastSecret.startsWith("token-"));
    }

    @Test
    void callsThatFindTheirTokenEndedSignInOnceForAll() {
        KvClient client =
                open(builder(Credentials.password(USER, PASSWORD)).batching(Batching.NEVER));
        client.get(KEY);
        users.signOut();
        IntStream.range(0, 50)
                .mapToObj(_ -> client.putAsync(KEY, VALUE))
                .toList()
                .forEach(CompletableFuture::join);
        assertEquals(2, users.signIns.get());
        assertEquals(50, cluster.revision.get());
    }

    @Test
    void aTokenIsReplacedWithoutARefusal() {
        users.ttl = Duration.ofMillis(100);
        KvClient client = alice();
        await(() -> client.get(KEY).kv().isEmpty() && !users.lastSecret.equals("token-1"));
        assertEquals(0, users.refusals.get());
    }

    @Test
    void aWrongPasswordFailsEveryKindOfCallAndNeverGoesOnAsAnonymous() {
        users.servesAnonymous = true;
        KvClient client = open(builder(Credentials.password(USER, "wrong horse")));
        KvException refused = assertNotDone(Reason.UNAUTHENTICATED, () -> client.put(KEY, VALUE));
        assertEquals(1, users.signIns.get());
        assertFalse(refused.isRetryable() || refused.getMessage().contains("horse"));
        assertNotDone(Reason.UNAUTHENTICATED, () -> client.watch(WatchQuery.key(KEY)).next());
        assertNotDone(
                Reason.UNAUTHENTICATED,
                () -> {
                    try (Pipeline pipeline = client.pipeline()) {
                        var _ = pipeline.put(KEY, VALUE);
                    }
                });
        assertEquals(0, cluster.member(1).requests());
    }

    /** Whether a call that is made so long after {@code fromNanos} makes the client sign in. */
    private boolean signsIn(KvClient client, long fromNanos, Duration later) {
        int before = sent.of("SignIn").size();
        CompletableFuture.runAsync(
                        () -> client.core.authenticator.bearer(fromNanos + later.toNanos()),
                        client::execute)
                .join();
        // A sign-in begins in a later task of the event loop, before this call is answered.
        client.get(KEY);
        return sent.of("SignIn").size() > before;
    }

    /** The first call ends between the two readings of the clock, whatever the machine's speed. */
    private void assertSignsInAgainAfter(Duration pause, KvClient client, Runnable firstCall) {
        long before = System.nanoTime();
        firstCall.run();
        long after = System.nanoTime();
        boolean isEarly = signsIn(client, before, pause.minusNanos(1));
        assertTrue(!isEarly || System.nanoTime() - before >= pause.toNanos());
        assertTrue(isEarly || signsIn(client, after, pause));
    }

    @Test
    void aTokenIsReplacedAtHalfOfItsLife() {
        KvClient client = open(builder(Credentials.password(USER, PASSWORD)).interceptors(sent));
        assertSignsInAgainAfter(users.ttl.dividedBy(2), client, () -> client.put(KEY, VALUE));
    }

    @Test
    void whileUsersAreOffTheClientTriesToSignInEveryTenSeconds() {
        users.areOn = false;
        KvClient client = open(builder(Credentials.password(USER, PASSWORD)).interceptors(sent));
        assertSignsInAgainAfter(Duration.ofSeconds(10), client, () -> client.put(KEY, VALUE));
    }

    @Test
    void aWrongPasswordIsTriedAtMostOnceASecond() {
        KvClient client = open(builder(Credentials.password(USER, "wrong horse")));
        long began = System.nanoTime();
        for (int i = 0; i < 100; i++)
            assertNotDone(Reason.UNAUTHENTICATED, () -> client.put(KEY, VALUE));
        assertTrue(
                users.signIns.get() <= 1 + Duration.ofNanos(System.nanoTime() - began).toSeconds());
    }

    @Test
    void onlyATokenFileIsReadAgain(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "old");
        KvClient fixed = open(builder(Credentials.apiKeyFile(file)));
        KvClient renewed = open(builder(Credentials.tokenFile(file)));
        Files.writeString(file, API_KEY);
        assertNotDone(Reason.UNAUTHENTICATED, () -> fixed.put(KEY, VALUE));
        assertEquals(1, renewed.put(KEY, VALUE).header().revision());
    }

    @Test
    void aChangeOfAccountsThatMayHaveBeenSentIsNotRepeated() {
        var losesAnswers =
                new ResponseInterceptor<>(
                        UsersGrpc.getDeleteMethod(),
                        responses ->
                                new SimpleForwardingClientCallListener<>(responses) {
                                    @Override
                                    public void onClose(Status status, Metadata trailers) {
                                        super.onClose(Status.UNAVAILABLE, new Metadata());
                                    }
                                });
        KvClient client =
                open(builder(Credentials.apiKey(API_KEY)).interceptors(sent, losesAnswers))
                        .exactlyOnce();
        assertThrows(OutcomeUnknownException.class, () -> client.users().delete("bob"));
        assertEquals(1, sent.of("Delete").size());
    }

    @Test
    void aSignInIsRepeatedWhileItsFailureMayPass() {
        users.signInFailures.addAll(List.of(ErrorReason.OVERLOADED, ErrorReason.NOT_CONFIRMED));
        assertEquals(1, alice().put(KEY, VALUE).header().revision());
        assertEquals(3, users.signIns.get());
    }

    @Test
    void aWriteThatEndsWhileTheClientSignsInIsNotDone() {
        users.isSignInSilent = true;
        KvClient client = withTimeout(alice(), Duration.ofMillis(50));
        var failed = assertThrows(NotDoneException.class, () -> client.put(KEY, VALUE));
        assertTrue(
                failed.isRetryable() && failed.facts().startsWith("signing in: "), failed.facts());
    }

    @Test
    void aClientThatWaitsForItsTokenNeedsNoMorePlacesAndCanBeClosed() {
        KvClient one = open(builder(Credentials.password(USER, PASSWORD)).outstandingMax(1));
        one.put(KEY, VALUE);
        users.isSignInSilent = true;
        users.signOut();
        var waiting = one.getAsync(KEY);
        await(() -> users.signIns.get() == 2);
        one.close();
        await(waiting::isCompletedExceptionally);
    }

    @Test
    void aClientGoesOnWhileUsersAreOffAndSignsInWhenTheyAreOn() {
        users.areOn = false;
        KvClient client = alice();
        client.put(KEY, VALUE);
        users.areOn = true;
        assertEquals(2, client.put(KEY, VALUE).header().revision());
        assertTrue(users.lastSecret.startsWith("token-"));
    }

    @Test
    void anApiKeyIsTriedOnceMore() {
        KvClient client = open(builder(Credentials.apiKey(API_KEY)));
        cluster.member(1).script(UNAUTHENTICATED);
        assertEquals(1, client.put(KEY, VALUE).header().revision());
        KvClient stranger = open(builder(Credentials.apiKey("another")));
        assertNotDone(Reason.UNAUTHENTICATED, () -> stranger.put(KEY, VALUE));
        assertEquals(0, users.signIns.get());
    }

    @Test
    void anAttemptOfUnknownOutcomeStaysUnknownAndHoldsUpNoLaterWrite() {
        KvClient once = alice().exactlyOnce();
        var denied = Behaviour.refuse(ErrorReason.PERMISSION_DENIED);
        cluster.member(1).script(Behaviour.loseTrack(), UNAUTHENTICATED, denied);
        var failed = assertThrows(OutcomeUnknownException.class, () -> once.put(KEY, VALUE));
        assertEquals(Reason.PERMISSION_DENIED, failed.reason());
        once.put(KEY, VALUE);
        assertEquals(2, cluster.member(1).lastContext().getLowestUnanswered());
    }

    @Test
    void aWatchGoesOnWithANewTokenUntilThePasswordIsAnother() {
        KvClient writer = open(builder(Credentials.apiKey(API_KEY)));
        try (Watch watch = alice().watch(WatchQuery.prefix(Bytes.EMPTY))) {
            for (long revision = 1; revision <= 3; revision++) {
                users.signOut();
                writer.put(Bytes.utf8("k" + revision), VALUE);
                assertEquals(revision, nextChange(watch).revision());
            }
            users.password = "another";
            users.signOut();
            assertNotDone(Reason.UNAUTHENTICATED, () -> nextChange(watch));
        }
    }

    private static WatchUpdate nextChange(Watch watch) {
        WatchUpdate next = watch.next();
        return next.isMark() ? nextChange(watch) : next;
    }

    @Test
    void aPipelineKeepsItsOrderAcrossTokens() {
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        try (Pipeline pipeline = alice().pipeline()) {
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 100; i++) puts.add(pipeline.put(KEY, VALUE));
                puts.get(round * 100).join();
                users.signOut();
            }
        }
        assertEquals(
                LongStream.rangeClosed(1, 300).boxed().toList(),
                puts.stream().map(put -> put.join().header().revision()).toList());
    }

    /** The fake never ends a stream for the age of its token. */
    @Test
    void aBusyPipelineMovesToEachNewTokenAndKeepsItsOrder() {
        users.ttl = Duration.ofMillis(100);
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        Set<String> used = new HashSet<>();
        try (Pipeline pipeline = alice().pipeline()) {
            await(() -> {
                for (int i = 0; i < 20; i++) puts.add(pipeline.put(KEY, VALUE));
                puts.get(puts.size() - 20).join();
                used.add(users.lastSecret);
                return used.size() > 3;
            });
        }
        assertEquals(
                LongStream.rangeClosed(1, puts.size()).boxed().toList(),
                puts.stream().map(put -> put.join().header().revision()).toList());
        assertEquals(0, users.refusals.get());
    }

    /** Nothing refuses the client, and it makes no call but those on its stream. */
    @Test
    @Tag("slow")
    void aBusyClientDoesNotStayAnonymousOnceUsersAreOn() {
        users.areOn = false;
        users.servesAnonymous = true;
        KvClient client =
                open(builder(Credentials.password(USER, PASSWORD)).batching(Batching.ALWAYS));
        client.put(KEY, VALUE);
        users.areOn = true;
        await(() -> client.put(KEY, VALUE).header().revision() > 0 && !users.lastSecret.isEmpty());
        assertEquals(List.of(2, 0), List.of(users.signIns.get(), users.refusals.get()));
    }

    /** The client asks again whether users are off, and the stream is older than the answer. */
    @Test
    void aRefusalOfAnOlderAnonymousStreamMakesTheClientSignIn() {
        users.areOn = false;
        KvClient client = alice();
        try (Pipeline pipeline = client.pipeline()) {
            pipeline.put(KEY, VALUE).join();
            client.execute(client.core.authenticator::forgetToken);
            client.put(KEY, VALUE);
            users.areOn = true;
            cluster.member(1).script(UNAUTHENTICATED);
            assertEquals(3, pipeline.put(KEY, VALUE).join().header().revision());
        }
        assertEquals(0, users.refusals.get());
    }

    @Test
    void everyKindOfCallOutlastsSignOutsThatFollowEachSignIn() {
        KvClient client = alice();
        Runnable signOuts =
                () -> cluster.member(1).script(UNAUTHENTICATED, UNAUTHENTICATED, UNAUTHENTICATED);
        signOuts.run();
        assertEquals(1, client.put(KEY, VALUE).header().revision());
        signOuts.run();
        try (Pipeline pipeline = client.pipeline()) {
            assertEquals(2, pipeline.put(KEY, VALUE).join().header().revision());
        }
        users.refusesNext.set(3);
        try (Pipeline pipeline = client.pipeline()) {
            assertEquals(3, pipeline.put(KEY, VALUE).join().header().revision());
        }
        users.refusesNext.set(3);
        try (Watch watch = client.watch(WatchQuery.key(KEY).from(3))) {
            assertEquals(3, nextChange(watch).revision());
        }
        assertEquals(13, users.signIns.get());
    }

    @Test
    void aCallEndsIfNoTokenIsEverTaken() {
        users.refusesNext.set(Integer.MAX_VALUE);
        KvClient client = alice();
        assertNotDone(Reason.UNAUTHENTICATED, () -> client.put(KEY, VALUE));
        assertNotDone(Reason.UNAUTHENTICATED, () -> client.watch(WatchQuery.key(KEY)).next());
        assertEquals(12, users.signIns.get());
    }

    @Test
    void anOperationWhoseApiKeyIsRefusedTwiceFailsAlone() {
        KvClient client = open(builder(Credentials.apiKey(API_KEY)));
        cluster.member(1).script(UNAUTHENTICATED, UNAUTHENTICATED);
        try (Pipeline pipeline = client.pipeline()) {
            var first = pipeline.put(KEY, VALUE).handle((_, why) -> why);
            var second = pipeline.put(KEY, VALUE);
            assertTrue(first.join().toString().contains("not done, UNAUTHENTICATED"));
            assertEquals(1, second.join().header().revision());
        }
    }

    @Test
    void aRangeGoesOnAfterThePagesThatTheCallerHas() {
        KvClient client = alice();
        for (int i = 0; i < 9; i++) client.put(Bytes.utf8("k" + i), VALUE);
        RangeQuery all = RangeQuery.prefix(Bytes.utf8("k"));
        for (RangeQuery query : List.of(all, all.limitedTo(7), all.reversed())) {
            RangeResult whole = client.range(query);
            cluster.member(1).script(UNAUTHENTICATED);
            List<RangePage> read = new ArrayList<>();
            client.pages(query).forEachRemaining(read::add);
            assertEquals(whole.kvs(), read.stream().flatMap(page -> page.kvs().stream()).toList());
            assertEquals(whole.more(), read.getLast().more());
            assertEquals(whole.header(), read.getLast().header());
        }
    }

    /** The name cannot exist, and the client refuses it before any lookup. */
    @Test
    void noSecretGoesInPlainTextBeyondLoopback() {
        List<String> afar = List.of("member.invalid:7101");
        var builder = builder(Credentials.apiKey(API_KEY)).endpoints(afar);
        var wrong = assertThrows(IllegalArgumentException.class, builder::build);
        assertEquals("member.invalid:7101: " + PlainTextGuard.RULE, wrong.getMessage());
        KvClient plain = open(KvClient.builder().endpoints(afar).hostNames(_ -> List.of()));
        assertNotDone(Reason.INVALID, () -> plain.auth().enable(PASSWORD));
    }

    /** The name leads to a member of this test, but the client cannot know that it is loopback. */
    @Test
    void norToAnAddressThatAMemberNames() {
        FakeMember leader = cluster.member(2);
        cluster.elect(leader);
        leader.advertise(leader.address().replace("127.0.0.1", "member.invalid"));
        var loopback = List.of(InetAddress.getLoopbackAddress());
        KvClient client = open(builder(Credentials.apiKey(API_KEY)).hostNames(_ -> loopback));
        client.get(KEY);
        KvClient hasty = withTimeout(client, Duration.ofMillis(100));
        await(() ->
                assertThrows(KvException.class, () -> hasty.put(KEY, VALUE))
                        .facts()
                        .contains(PlainTextGuard.RULE));
        assertEquals(0, leader.accepted());
    }

    /** Calls without a secret have connected the client to that address. */
    @Test
    void aCallThatIsKeptOffAnOpenConnectionIsNotDone() {
        users.areOn = false;
        FakeMember leader = cluster.member(2);
        cluster.elect(leader);
        leader.advertise(leader.address().replace("127.0.0.1", "member.invalid"));
        var loopback = List.of(InetAddress.getLoopbackAddress());
        KvClient client =
                open(
                        KvClient.builder()
                                .endpoints(List.of(cluster.member(1).address()))
                                .options(
                                        RequestOptions.defaults()
                                                .withTimeout(Duration.ofSeconds(20)))
                                .hostNames(_ -> loopback));
        client.put(KEY, VALUE);
        // The call goes on to the first member, and the fakes know no such request.
        assertNotDone(Reason.UNSUPPORTED, () -> client.users().add("bob", PASSWORD, List.of()));
    }
}
