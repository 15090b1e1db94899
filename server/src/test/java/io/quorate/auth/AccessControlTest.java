package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.quorate.api.TestDispatcher;
import io.quorate.api.group.FakeReplica;
import io.quorate.call.SilentCallListener;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.UnauthenticatedLimiter;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.User;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.MemberHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Credentials at the door of one node, from any address and at any time. */
@Timeout(120)
final class AccessControlTest {

    private static final long CLUSTER = 7;
    private static final String AFAR = "192.0.2.1";
    private static final Caller ROOT = new Caller(1, 1);
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    private static final String HASH = Secrets.hashPassword("right", 1);

    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final FakeReplica replica = new FakeReplica();
    private Instant now = Instant.EPOCH;
    private final List<AccessControl> nodes = new ArrayList<>();
    private final AccessControl node = node(CLUSTER);

    private AccessControl node(long cluster) {
        replica.drive(state);
        Consumer<ReplicaInput> mailbox =
                input -> {
                    replica.post(input);
                    loop.add(replica::turn);
                };
        var access =
                new AccessControl(
                        loop::add,
                        cluster,
                        mailbox,
                        () -> Directory.EMPTY,
                        Optional.empty(),
                        1,
                        () -> now,
                        new SilentCallListener());
        access.add(GroupId.FIRST, state);
        nodes.add(access);
        return access;
    }

    @AfterEach
    void stop() {
        nodes.forEach(AccessControl::stop);
    }

    private void change(AccountChange change) {
        assertEquals(
                new Outcome.Nothing(),
                replica.apply(CommandCodec.encode(new Command.ChangeAccounts(change))));
    }

    private <T> T await(Consumer<Consumer<T>> request) throws InterruptedException {
        List<T> results = new ArrayList<>();
        request.accept(results::add);
        while (results.isEmpty()) loop.take().run();
        return results.getFirst();
    }

    /** A token of another member, whose key is in the log. */
    private String tokenOf(AccessControl issuer) throws InterruptedException {
        return tokenOf(issuer, Tokens.Expiry.FIXED);
    }

    private String tokenOf(AccessControl issuer, Tokens.Expiry expiry) throws InterruptedException {
        String token =
                await(then ->
                        issuer.tokens().issue(expiry, state.epoch(), ROOT, Assertions::fail, then));
        change(new AccountChange.AddSigningKey(issuer.tokens().publicKey().orElseThrow()));
        return token;
    }

    /** Makes a call with an empty request. Returns OK if it reaches its service. */
    private <Q, A> Status.Code call(
            AccessControl.Port port,
            MethodDescriptor<Q, A> method,
            String address,
            Metadata headers,
            Consumer<Status.Code> later)
            throws InterruptedException {
        return await(then -> {
            var call = new RecordingCall<>(method, address, then.andThen(later));
            ServerCall.Listener<Q> client =
                    dispatch(
                            port,
                            call,
                            headers,
                            (_, _) -> {
                                then.accept(Status.Code.OK);
                                return new ServerCall.Listener<>() {};
                            });
            client.onMessage(method.parseRequest(InputStream.nullInputStream()));
            client.onHalfClose();
        });
    }

    private <Q, A> ServerCall.Listener<Q> dispatch(
            AccessControl.Port port,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> service) {
        return TestDispatcher.start(TestDispatcher.NOT_PAUSED, node, port, call, headers, service);
    }

    private Status.Code watch(String token, Consumer<Status.Code> later)
            throws InterruptedException {
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(token));
        return call(AccessControl.Port.CLIENTS, WatchGrpc.getWatchMethod(), AFAR, headers, later);
    }

    private Status.Code watch(String token) throws InterruptedException {
        return watch(token, _ -> {});
    }

    private Status.Code enable(AccessControl.Port port, String address, Metadata headers)
            throws InterruptedException {
        return call(port, AuthGrpc.getEnableMethod(), address, headers, _ -> {});
    }

    @Test
    void usersAreTurnedOnOnlyFromLoopbackWhateverAMemberForwards() throws InterruptedException {
        var forwarded = new Metadata();
        new CallerHeader(Caller.ANONYMOUS, "127.0.0.1").addTo(forwarded);

        assertEquals(
                Status.Code.OK, enable(AccessControl.Port.CLIENTS, "127.0.0.1", new Metadata()));
        assertEquals(Status.Code.OK, enable(AccessControl.Port.PEERS, "127.0.0.1", forwarded));
        assertEquals(
                Status.Code.PERMISSION_DENIED,
                enable(AccessControl.Port.CLIENTS, AFAR, new Metadata()));
        assertEquals(
                Status.Code.PERMISSION_DENIED, enable(AccessControl.Port.CLIENTS, AFAR, forwarded));
        assertEquals(
                Status.Code.PERMISSION_DENIED, enable(AccessControl.Port.PEERS, AFAR, forwarded));
        assertEquals(
                Status.Code.PERMISSION_DENIED,
                enable(AccessControl.Port.PEERS, "127.0.0.1", new Metadata()));
    }

    @Test
    void aNodesOwnRequestIsForwardedAsRoot() {
        change(new AccountChange.Enable(HASH));
        var forwarded = new Metadata();

        new Permit(node.rights(), GroupId.FIRST, AFAR).asRoot().addTo(forwarded);

        assertEquals(
                Optional.of(new CallerHeader(ROOT, "")),
                CallerHeader.parse(forwarded.get(CallerHeader.KEY)));
    }

    @Test
    void whileUsersAreOnNoLinkComesInPlainTextFromAfar() {
        change(new AccountChange.Enable(HASH));
        List<Status.Code> ends = new ArrayList<>();

        for (String address : List.of(AFAR, "127.0.0.1")) {
            node.linkGuard()
                    .interceptCall(
                            new RecordingCall<>(PeerGrpc.getExchangeMethod(), address, ends::add),
                            new Metadata(),
                            (_, _) -> {
                                ends.add(Status.Code.OK);
                                return new ServerCall.Listener<>() {};
                            });
        }

        assertEquals(List.of(Status.Code.PERMISSION_DENIED, Status.Code.OK), ends);
    }

    /** A get or put from afar, which notes what its service sees, and how it ends. */
    private final class OpenCall<Q> {

        private final List<Q> requests = new ArrayList<>();
        private final List<Status.Code> ends = new ArrayList<>();
        private final ServerCall.Listener<Q> client;
        private Optional<Permit> permit = Optional.empty();

        OpenCall(MethodDescriptor<Q, ?> method, Optional<String> secret) {
            this(method, secret, new Metadata());
        }

        <A> OpenCall(MethodDescriptor<Q, A> method, Optional<String> secret, Metadata headers) {
            secret.ifPresent(
                    its -> headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(its)));

            var call = new RecordingCall<>(method, AFAR, ends::add);
            client = dispatch(AccessControl.Port.CLIENTS, call, headers, (_, _) -> service());
        }

        private ServerCall.Listener<Q> service() {
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Q request) {
                    requests.add(request);
                }

                @Override
                public void onHalfClose() {
                    permit = Optional.of(Permit.ofCall());
                    ends.add(Status.Code.OK);
                }
            };
        }

        /** OK if the call is served. */
        Status.Code end() throws InterruptedException {
            client.onHalfClose();
            while (ends.isEmpty()) loop.take().run();
            return ends.getFirst();
        }
    }

    private OpenCall<PutRequest> openPut(Optional<String> secret) {
        var call = new OpenCall<>(KvGrpc.getPutMethod(), secret);
        call.client.onMessage(PUT);
        return call;
    }

    /** The secret of a user that may do everything. Anonymous may do nothing. */
    private Optional<String> keyOfApp() {
        String secret = Secrets.newApiKey();
        change(new AccountChange.Enable(HASH));
        change(new AccountChange.RevokeRole("anonymous", "unrestricted"));
        change(new AccountChange.AddUser("app", "", List.of("unrestricted")));
        change(new AccountChange.AddKey("app", "main", Secrets.hashApiKey(secret)));
        return Optional.of(secret);
    }

    @ParameterizedTest
    @CsvSource({"true, OK", "false, UNAUTHENTICATED"})
    void aCallFromBeforeUsersWereOnIsJudgedWhenItIsServed(boolean keepsRole, Status.Code expected)
            throws InterruptedException {
        var put = openPut(Optional.empty());
        var get = new OpenCall<>(KvGrpc.getGetMethod(), Optional.empty());
        get.client.onMessage(GetRequest.newBuilder().setKey(PUT.getKey()).build());

        change(new AccountChange.Enable(HASH));
        if (!keepsRole) change(new AccountChange.RevokeRole("anonymous", "unrestricted"));

        assertEquals(List.of(expected, expected), List.of(put.end(), get.end()));
    }

    @Test
    void aPutThatMayBeForwardedHasItsAddressWhileUsersAreOff() throws InterruptedException {
        var put = openPut(Optional.empty());

        assertEquals(Status.Code.OK, put.end());
        assertEquals(AFAR, put.permit.orElseThrow().address());
    }

    @Test
    void aGetForANamedMemberHasItsAddressWhileUsersAreOff() throws InterruptedException {
        var headers = new Metadata();
        headers.put(MemberHeader.KEY, "n2");
        var get = new OpenCall<>(KvGrpc.getGetMethod(), Optional.empty(), headers);
        get.client.onMessage(GetRequest.newBuilder().setKey(PUT.getKey()).build());

        assertEquals(Status.Code.OK, get.end());
        assertEquals(AFAR, get.permit.orElseThrow().address());
    }

    @Test
    void aKeyThatWasUsedEndsWithItsDeletionEvenForAnOpenCall() throws InterruptedException {
        Optional<String> key = keyOfApp();
        var before = openPut(key);
        var after = openPut(key);
        assertEquals(Status.Code.OK, before.end());
        assertEquals(
                state.accounts().named("app").map(User::caller),
                before.permit.orElseThrow().caller());

        change(new AccountChange.DeleteKey("app", "main"));

        assertEquals(Status.Code.UNAUTHENTICATED, after.end());
        assertEquals(List.of(), after.requests);
    }

    @Test
    void aPutWaitsForARightThatThisMemberHasNotApplied() throws InterruptedException {
        Optional<String> key = keyOfApp();
        change(new AccountChange.RevokeRole("app", "unrestricted"));
        var put = openPut(key);
        loop.add(() -> change(new AccountChange.GrantRole("app", "unrestricted")));

        assertEquals(Status.Code.OK, put.end());
        assertEquals(List.of(PUT), put.requests);
    }

    @Test
    void aPutWaitsUntilItsTokenIsVerified() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        var put = openPut(Optional.of(tokenOf(node(CLUSTER))));

        assertEquals(Status.Code.OK, put.end());
        assertEquals(Optional.of(ROOT), put.permit.orElseThrow().caller());
        assertEquals(List.of(PUT), put.requests);
    }

    @Test
    void theServiceSeesThatACallHasNoRequestOrTwo() throws InterruptedException {
        Optional<String> key = keyOfApp();
        var empty = new OpenCall<>(KvGrpc.getPutMethod(), key);
        var twice = openPut(key);
        PutRequest second = PUT.toBuilder().setValue(PUT.getKey()).build();
        twice.client.onMessage(second);

        assertEquals(List.of(Status.Code.OK, Status.Code.OK), List.of(empty.end(), twice.end()));
        assertEquals(List.of(), empty.requests);
        assertEquals(List.of(PUT, second), twice.requests);
    }

    @Test
    void aTokenAndItsStreamEndAfterAnHour() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        String token = tokenOf(node(CLUSTER));
        List<Status.Code> ends = new ArrayList<>();
        assertEquals(Status.Code.OK, watch(token, ends::add));

        now = now.plus(Tokens.LIFETIME).minusMillis(1);
        for (int i = 0; i < 10; i++) node.tick();
        assertEquals(List.of(), ends);
        now = now.plusMillis(1);
        for (int i = 0; i < 10; i++) node.tick();

        assertEquals(List.of(Status.Code.UNAUTHENTICATED), ends);
        assertEquals(Status.Code.UNAUTHENTICATED, watch(token));
    }

    @Test
    void aSlidingTokenLastsWhileItIsUsedAndNoOtherCanBeMadeOne() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        String streaming = tokenOf(node(CLUSTER), Tokens.Expiry.SLIDING);
        String unused = tokenOf(node(CLUSTER), Tokens.Expiry.SLIDING);
        assertEquals(
                Status.Code.UNAUTHENTICATED,
                watch(tokenOf(node(CLUSTER)).replaceFirst("qt_", "qs_")));
        List<Status.Code> ends = new ArrayList<>();
        assertEquals(Status.Code.OK, watch(streaming, ends::add));
        for (int halfHour = 0; halfHour < 6; halfHour++) {
            now = now.plus(Tokens.LIFETIME.dividedBy(2));
            for (int i = 0; i < 10; i++) node.tick();
        }
        assertEquals(List.of(), ends);
        assertEquals(Status.Code.OK, watch(streaming));
        assertEquals(Status.Code.UNAUTHENTICATED, watch(unused));
    }

    @Test
    void aCallIsUnauthenticatedOnlyUntilItsTokenIsVerified() throws Exception {
        change(new AccountChange.Enable(HASH));
        String token = tokenOf(node(CLUSTER));
        var call = new RecordingCall<>(WatchGrpc.getWatchMethod(), AFAR, _ -> {});
        var header = Optional.of(AuthorizationHeader.text(token));
        var memory =
                CallMemory.within(Runtime.getRuntime().maxMemory(), CallMemory.directBytesMax());
        assertTrue(node.isUnauthenticated(call, header));

        for (String secret : List.of(token, "qk_wrong")) {
            var meter =
                    CallMeter.factory(memory, loop::add).newServerStreamTracer("", new Metadata());
            meter.filterContext(Context.ROOT)
                    .call(() -> {
                        CallMeter.ofCall().setUnauthenticated(true);
                        return watch(secret);
                    });
            assertEquals(secret.equals(token) ? 0 : 1, memory.unauthenticatedCalls().get());
        }
        assertFalse(node.isUnauthenticated(call, header));
    }

    @Test
    void aRequestIsReadOnlyWhenItsTokenIsVerifiedAndThenCountsAsAUsers() throws Exception {
        change(new AccountChange.Enable(HASH));
        var header = Optional.of(AuthorizationHeader.text(tokenOf(node(CLUSTER))));
        var call = new RecordingCall<>(KvGrpc.getPutMethod(), AFAR, _ -> {});
        var memory =
                CallMemory.within(Runtime.getRuntime().maxMemory(), CallMemory.directBytesMax());
        var meter = CallMeter.factory(memory, loop::add).newServerStreamTracer("", new Metadata());
        var limiter =
                new UnauthenticatedLimiter(
                        (its, _) -> node.isUnauthenticated(its, header),
                        (its, _, then) -> node.verify(its, header, then));

        meter.filterContext(Context.ROOT)
                .call(() ->
                        limiter.interceptCall(
                                call,
                                new Metadata(),
                                (paused, _) -> {
                                    paused.request(2);
                                    return new ServerCall.Listener<>() {};
                                }));
        assertEquals(List.of(0, 1), List.of(call.requested, memory.unauthenticatedCalls().get()));

        while (call.requested == 0) loop.take().run();
        assertEquals(List.of(2, 0), List.of(call.requested, memory.unauthenticatedCalls().get()));
    }

    @Test
    void aBurstOfCallsSharesTheVerificationOfItsToken() throws Exception {
        change(new AccountChange.Enable(HASH));
        var token = node.tokens().parse(tokenOf(node(CLUSTER))).orElseThrow();
        List<Credential> found = new ArrayList<>();
        for (int i = 0; i < 3_000; i++)
            node.tokens().verify(token, AFAR, Assertions::fail, found::add);

        while (found.isEmpty()) loop.take().run();
        assertEquals(Collections.nCopies(3_000, token.claims()), found);
    }

    @Test
    void aRoutedCallWithAWrongTokenIsRefusedUnread() throws Exception {
        change(new AccountChange.Enable(HASH));
        var wrong = new Metadata();
        wrong.put(
                AuthorizationHeader.KEY, AuthorizationHeader.text(tokenOf(node(CLUSTER)) + "AAAA"));
        List<Status.Code> ends = new ArrayList<>();
        var call = new RecordingCall<>(WatchGrpc.getWatchMethod(), AFAR, ends::add);

        dispatch(AccessControl.Port.CLIENTS, call, wrong, (_, _) -> Assertions.fail());
        while (ends.isEmpty()) loop.take().run();

        assertEquals(List.of(Status.Code.UNAUTHENTICATED), ends);
        assertEquals(0, call.requested);
    }

    @Test
    void aRestoreEndsAllTokens() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        String verified = tokenOf(node(CLUSTER));
        String unseen = tokenOf(node(CLUSTER));
        assertEquals(Status.Code.OK, watch(verified));

        assertTrue(state.beginEpoch(CLUSTER, Members.NONE, 0));

        assertEquals(Status.Code.UNAUTHENTICATED, watch(verified));
        assertEquals(Status.Code.UNAUTHENTICATED, watch(unseen));
    }

    @Test
    void onlyAnUnchangedTokenOfAMemberOfThisClusterCounts() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        String token = tokenOf(node(CLUSTER));
        String unpublished =
                await(then ->
                        node(CLUSTER)
                                .tokens()
                                .issue(Tokens.Expiry.FIXED, 0, ROOT, Assertions::fail, then));
        byte[] prolonged = Base64.getUrlDecoder().decode(token.substring(Tokens.PREFIX.length()));
        prolonged[prolonged.length - 65]++;

        for (String wrong :
                List.of(
                        unpublished,
                        tokenOf(node(CLUSTER + 1)),
                        Tokens.PREFIX + Secrets.base64(prolonged),
                        token.substring(0, token.length() - 4),
                        token + "AAAA",
                        Tokens.PREFIX,
                        Tokens.PREFIX + "!",
                        "")) {
            assertEquals(Status.Code.UNAUTHENTICATED, watch(wrong), wrong);
        }
        assertEquals(Status.Code.OK, watch(token));
    }

    @Test
    void aMemberThatCannotCatchUpDoesNotCallAnUnknownKeyWrong() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        replica.confirmsReads = false;

        assertEquals(Status.Code.UNAVAILABLE, watch(Secrets.newApiKey()));
    }

    @Test
    void aMemberThatLagsLearnsANewRightBeforeItRefuses() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        change(new AccountChange.RevokeRole("anonymous", "unrestricted"));
        change(new AccountChange.AddUser("app", "", List.of()));
        var app = new Metadata();
        new CallerHeader(new Caller(2, 0), AFAR).addTo(app);
        var ofRoot = AuthGrpc.getDisableMethod();
        assertEquals(
                Status.Code.PERMISSION_DENIED,
                call(AccessControl.Port.PEERS, ofRoot, "127.0.0.1", app, _ -> {}));

        // The loop runs only once the call has been judged and waits.
        loop.add(() -> change(new AccountChange.GrantRole("app", "root")));

        assertEquals(
                Status.Code.OK, call(AccessControl.Port.PEERS, ofRoot, "127.0.0.1", app, _ -> {}));
    }

    @Test
    void requestsThatWaitForACatchUpAreBoundedInBytes() {
        List<Boolean> ends = new ArrayList<>();
        node.sync().catchUp(ends::add);
        node.sync().catchUp(RightsSync.WAITING_BYTES_MAX, ends::add);
        node.sync().catchUp(1, ends::add);
        node.sync().catchUp(ends::add);
        assertEquals(List.of(false), ends);
        while (!loop.isEmpty()) loop.remove().run();
        assertEquals(List.of(false, true, true, true), ends);
    }

    @Test
    void aUserCannotSignItselfOutWithoutEndButRootCan() {
        change(new AccountChange.Enable(HASH));
        change(new AccountChange.AddUser("app", "", List.of()));
        assertTrue(refusedOwnChanges("app") > 0);
        assertEquals(0, refusedOwnChanges("root"));
    }

    private long refusedOwnChanges(String user) {
        var remote = RemoteEnd.plain(new InetSocketAddress(0));
        var authorizer =
                new CallAuthorizer(
                        node,
                        AccessControl.Port.CLIENTS,
                        AccessPolicy.ACCESS_ROOT_OR_SELF,
                        remote,
                        new Permit(node.rights(), GroupId.FIRST, AFAR));
        authorizer.setCredential(new Credential.Certificate(Optional.of(user), List.of()));
        assertEquals(new CallAuthorizer.Verdict.Allowed(), authorizer.checkCredential());
        return Stream.generate(authorizer::chargeOwnChange)
                .limit(1_000)
                .flatMap(Optional::stream)
                .count();
    }

    private Status.Code signIn(Passwords passwords, String user, String password, String address)
            throws InterruptedException {
        return await(then ->
                passwords.check(
                        state.accounts().named(user),
                        user,
                        password,
                        address,
                        why -> then.accept(why.getStatus().getCode()),
                        _ -> then.accept(Status.Code.OK)));
    }

    @Test
    void anUnknownUserCostsAHashLikeAWrongPasswordAndARightOneIsRemembered()
            throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        Passwords passwords = node.passwords();

        assertEquals(Status.Code.UNAUTHENTICATED, signIn(passwords, "nobody", "right", AFAR));
        assertEquals(1, passwords.hashes());
        assertEquals(Status.Code.UNAUTHENTICATED, signIn(passwords, "root", "wrong", AFAR));
        assertEquals(2, passwords.hashes());
        for (int i = 0; i < 1_000; i++)
            assertEquals(Status.Code.OK, signIn(passwords, "root", "right", AFAR));
        assertEquals(3, passwords.hashes());
    }

    @Test
    void wrongPasswordsSlowTheirAddressAndNotTheUser() throws InterruptedException {
        change(new AccountChange.Enable(HASH));

        long[] nanos = {0};
        var passwords = new Passwords(loop::add, () -> nanos[0], 1);
        List<Status.Code> answers = new ArrayList<>();

        for (int i = 0; i < 100; i++)
            answers.add(signIn(passwords, "root", "guess " + i, "2001:db8:0:0:0:0:0:" + i));

        assertEquals(
                AttemptLimiter.ATTEMPTS_AT_ONCE, answers.indexOf(Status.Code.RESOURCE_EXHAUSTED));
        assertEquals(
                AttemptLimiter.ATTEMPTS_AT_ONCE - 1,
                answers.lastIndexOf(Status.Code.UNAUTHENTICATED));
        assertEquals(Status.Code.OK, signIn(passwords, "root", "right", AFAR));
        assertEquals(
                Status.Code.RESOURCE_EXHAUSTED,
                signIn(passwords, "root", "right", "2001:db8:0:0:0:0:0:1"));
        nanos[0] += TimeUnit.SECONDS.toNanos(1);
        assertEquals(Status.Code.OK, signIn(passwords, "root", "right", "2001:db8:0:0:0:0:0:1"));
        passwords.stop();
    }

    @Test
    void neitherABurstNorAnOldPasswordLocksAnAddressOut() throws InterruptedException {
        change(new AccountChange.Enable(HASH));
        var passwords = new Passwords(loop::add, () -> 0, 1);
        Optional<User> root =
                state.accounts().users().values().stream()
                        .filter(user -> user.name().equals("root"))
                        .findAny();

        List<Status.Code> answers = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            passwords.check(
                    root,
                    "root",
                    "right",
                    AFAR,
                    why -> answers.add(why.getStatus().getCode()),
                    _ -> answers.add(Status.Code.OK));
        }
        for (int i = 0; i < 100; i++)
            assertEquals(Status.Code.UNAUTHENTICATED, signIn(passwords, "root", "old", AFAR));

        assertEquals(Collections.nCopies(30, Status.Code.OK), answers);
        assertEquals(Status.Code.OK, signIn(passwords, "root", "right", AFAR));
        assertEquals(2, passwords.hashes());
        passwords.stop();
    }
}
