package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.CallAuthorizer.Verdict;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which access policies a caller passes, by its rights, its port and its group. */
final class CallAuthorizerTest {

    private static final InetSocketAddress AFAR =
            new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1);
    private static final RemoteEnd LOOPBACK =
            RemoteEnd.plain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

    /** The policies that every user with some right passes before its request is read. */
    private static final String SIGNED_IN =
            "OPEN SIGNED_IN SIGNED_IN_OR_NODE KEYS ROOT_OR_SELF IN_GROUP";

    private TestAccessControl node = new TestAccessControl();
    private Port port = Port.CLIENTS;
    private RemoteEnd remote = RemoteEnd.plain(AFAR);
    private GroupId group = GroupId.FIRST;

    @AfterEach
    void stop() {
        node.close();
    }

    private CallAuthorizer authorizer(AccessPolicy policy, Metadata headers) {
        CallAuthorizer call = node.access.authorizer(port, policy, group, remote, headers);
        if (!call.authenticateAtOnce(headers))
            call.authenticate(headers, Assertions::fail, () -> {});
        node.runLoop();
        return call;
    }

    private CallAuthorizer authorizerWith(AccessPolicy policy, Credential credential) {
        CallAuthorizer call = authorizer(policy, new Metadata());
        call.setCredential(credential);
        return call;
    }

    private Credential tokenOf(String user, long expiresMillis) {
        Caller caller = node.privileges(user).user().caller();
        return Credential.Token.of(Tokens.Expiry.FIXED, node.state.epoch(), caller, expiresMillis);
    }

    private static RemoteEnd certified(Optional<String> asNode, Optional<String> asUser) {
        return new RemoteEnd(AFAR, "192.0.2.1", true, asNode, asUser, List.of("ab"));
    }

    private static Verdict beforeRequest(CallAuthorizer call) {
        return call.authorize(Optional.empty(), (_, _) -> false);
    }

    private void assertPasses(String policies, Metadata headers) {
        assertEquals(
                Stream.of(policies.split(" "))
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet()),
                Stream.of(AccessPolicy.values())
                        .filter(policy ->
                                beforeRequest(authorizer(policy, headers))
                                        instanceof Verdict.Allowed)
                        .map(policy -> policy.name().replace("ACCESS_", ""))
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @CsvSource({
        "READ, ''",
        "WRITE, ''",
        "LOCK, ''",
        "LEASE, LEASE",
        "OBSERVE, OBSERVE",
        "BACKUP, OBSERVE BACKUP",
        "OPERATE, OBSERVE OPERATE RECOVER OPERATE_OR_OWN",
        "ROOT, LEASE OBSERVE BACKUP OPERATE RECOVER OPERATE_OR_OWN ROOT"
    })
    void eachRightOpensItsPoliciesAndNoOthers(Right right, String policies) {
        node.enable();
        assertPasses(SIGNED_IN + " " + policies, node.addUser("app", Grant.of(right)));
    }

    @Test
    void aCallerWithoutAValidCredentialPassesOnlyOpenMethods() {
        node.enable();
        assertPasses("OPEN", new Metadata());
        Metadata deleted = node.addUser("app", Grant.of(Right.ROOT));
        node.change(new AccountChange.DeleteKey("app", "main"));
        assertPasses("OPEN", deleted);
    }

    @Test
    void aNodeWithoutALeaderForTooLongPassesOnlyTheCallsOfARecovery() {
        node.close();
        node = new TestAccessControl(Optional.of(Duration.ofNanos(-1)));
        node.enable();
        node.change(new AccountChange.GrantRole("anonymous", "unrestricted"));
        Metadata root = node.addUser("app", Grant.of(Right.ROOT));
        CallAuthorizer open = authorizer(AccessPolicy.ACCESS_KEYS, root);
        assertEquals(new Verdict.Allowed(), beforeRequest(open));
        node.access.tick();
        assertPasses("OPEN SIGNED_IN_OR_NODE OBSERVE RECOVER", root);
        assertTrue(open.isOutdated());
    }

    @Test
    void aNodeThatHasJustStartedCatchesUpBeforeItIgnoresACredential() {
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(Secrets.newApiKey()));
        Predicate<Metadata> decidesAtOnce =
                sent ->
                        node.access
                                .authorizer(port, AccessPolicy.ACCESS_KEYS, group, remote, sent)
                                .authenticateAtOnce(sent);
        assertTrue(decidesAtOnce.test(new Metadata()));
        assertFalse(decidesAtOnce.test(headers));

        var _ = authorizer(AccessPolicy.ACCESS_KEYS, headers);
        assertTrue(decidesAtOnce.test(headers));
    }

    @Test
    void anOpenStreamIsAuthorizedAgainAfterEachChangeOfRights() {
        node.enable();
        node.access.tick();
        var checks = new AtomicInteger();
        node.openStream(checks::incrementAndGet);
        node.access.tick();
        assertEquals(0, checks.get());

        node.change(new AccountChange.AddRole("new"));
        node.access.tick();
        assertEquals(1, checks.get());
    }

    @Test
    void aGroupRefusesAUserWhoHasNoRightInItsKeyspace() {
        node.enable();
        int mine = node.addKeyspaceWithGroup("mine");
        var _ = node.addKeyspaceWithGroup("theirs");
        Metadata app =
                node.addUser(
                        "app",
                        TestAccessControl.grant(Right.READ, mine, "", ""),
                        Grant.of(Right.LEASE));
        group = new GroupId(2);
        assertPasses("SIGNED_IN SIGNED_IN_OR_NODE KEYS ROOT_OR_SELF IN_GROUP LEASE", app);
        group = new GroupId(3);
        assertPasses("", app);
    }

    @Test
    void aTenantOperatesItsOwnGroupAndSharesNothingOfGroupOne() {
        node.enable();
        Metadata tenant = node.addUser("tenant");
        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));
        assertPasses("OPEN SIGNED_IN SIGNED_IN_OR_NODE KEYS ROOT_OR_SELF", tenant);
        group = new GroupId(2);
        assertPasses(
                "SIGNED_IN SIGNED_IN_OR_NODE KEYS ROOT_OR_SELF IN_GROUP LEASE OPERATE_OR_OWN",
                tenant);
    }

    @Test
    void thePeerPortBelievesOnlyAMemberAboutItsCaller() {
        node.enable();
        var _ = node.addUser("app", Grant.of(Right.OBSERVE));
        var forwarded = new Metadata();
        new CallerHeader(node.privileges("app").user().caller(), "").addTo(forwarded);
        assertThrows(
                StatusRuntimeException.class,
                () -> authorizer(AccessPolicy.ACCESS_OPEN, forwarded));
        port = Port.PEERS;
        assertPasses("", forwarded);
        assertPasses("", new Metadata());
        remote = LOOPBACK;
        assertPasses(SIGNED_IN + " OBSERVE FIRST_USER", forwarded);
        assertPasses("MEMBER SIGNED_IN_OR_NODE", new Metadata());
    }

    @Test
    void aForwardedWatchEndsWhenItsMemberIsRemoved() {
        node.enable();
        var _ = node.addUser("app", Grant.of(Right.READ));
        var forwarded = new Metadata();
        new CallerHeader(node.privileges("app").user().caller(), "").addTo(forwarded);
        node.setMembers("n1", "n2");
        port = Port.PEERS;
        remote =
                new RemoteEnd(
                        AFAR,
                        "192.0.2.1",
                        true,
                        Optional.of("n2"),
                        Optional.empty(),
                        List.of("ab"));
        CallAuthorizer watch = authorizer(AccessPolicy.ACCESS_KEYS, forwarded);
        List<Class<?>> verdicts = new ArrayList<>();
        node.access.tick();
        node.openStream(() -> verdicts.add(watch.checkCredential().getClass()));

        node.setMembers("n1", "n2", "n3");
        node.access.tick();
        node.access.tick();
        node.setMembers("n1", "n3");
        node.access.tick();

        assertEquals(List.of(Verdict.Allowed.class, Verdict.Refused.class), verdicts);
    }

    @Test
    void theCertificateOfANodeThatIsNoMemberGetsOnlyTheStatusOfGroupOne() {
        node.enable();
        remote =
                new RemoteEnd(
                        AFAR,
                        "192.0.2.1",
                        true,
                        Optional.of("n9"),
                        Optional.empty(),
                        List.of("ab"));
        assertPasses("OPEN SIGNED_IN_OR_NODE", new Metadata());
        group = new GroupId(2);
        assertPasses("", new Metadata());
        group = GroupId.FIRST;
        port = Port.PEERS;
        assertPasses("", new Metadata());
    }

    @Test
    void onlyLoopbackOrRootsValidCertificateMayAddTheFirstUser() {
        String fingerprint = "ab".repeat(32);
        assertFalse(mayAddFirstUser());
        remote =
                new RemoteEnd(
                        AFAR,
                        "192.0.2.1",
                        true,
                        Optional.empty(),
                        Optional.of("app"),
                        List.of(fingerprint));
        assertFalse(mayAddFirstUser());
        remote =
                new RemoteEnd(
                        AFAR,
                        "192.0.2.1",
                        true,
                        Optional.empty(),
                        Optional.of("root"),
                        List.of(fingerprint));
        assertTrue(mayAddFirstUser());
        node.enable();
        node.change(new AccountChange.RevokeCertificate(fingerprint));
        assertFalse(mayAddFirstUser());
        remote = LOOPBACK;
        assertTrue(mayAddFirstUser());
        group = new GroupId(2);
        assertFalse(mayAddFirstUser());
    }

    private boolean mayAddFirstUser() {
        return beforeRequest(authorizer(AccessPolicy.ACCESS_FIRST_USER, new Metadata()))
                instanceof Verdict.Allowed;
    }

    @Test
    void aNodeThatRequiresUsersServesNoAnonymousCallerAndOpensToNone() {
        node.access.requireUsers();
        assertPasses("OPEN SIGNED_IN_OR_NODE", new Metadata());
        remote = LOOPBACK;
        var openly = Optional.of(EnableAuthRequest.newBuilder().setOpen(true).build());
        Verdict verdict =
                authorizer(AccessPolicy.ACCESS_FIRST_USER, new Metadata())
                        .authorize(openly, (_, _) -> true);
        assertEquals(Verdict.Rejected.class, verdict.getClass());
        node.change(new AccountChange.Enable(Secrets.hashPassword("right", 1)));
        assertPasses("OPEN FIRST_USER", new Metadata());
    }

    @Test
    void onlyTheLogMayDenyABatchOrAWriteThatMayBeARetry() {
        node.enable();
        CallAuthorizer call =
                authorizer(AccessPolicy.ACCESS_KEYS, node.addUser("app", Grant.of(Right.READ)));
        var numbered =
                PutRequest.newBuilder().setContext(RequestContext.newBuilder().setClientId(7));
        assertEquals(
                List.of(Verdict.Refused.class, Verdict.Doubtful.class, Verdict.Doubtful.class),
                Stream.of(
                                PutRequest.getDefaultInstance(),
                                numbered.build(),
                                PipelineRequest.getDefaultInstance())
                        .map(request ->
                                call.authorize(Optional.of(request), (_, _) -> false).getClass())
                        .toList());
    }

    @Test
    void anApiKeyCannotSetItsUsersPasswordUnlessThatIsRoot() {
        node.enable();
        var request = Optional.of(SetPasswordRequest.getDefaultInstance());
        for (Right right : List.of(Right.OPERATE, Right.ROOT)) {
            Metadata user = node.addUser("user" + right.ordinal(), Grant.of(right));
            Verdict verdict =
                    authorizer(AccessPolicy.ACCESS_ROOT_OR_SELF, user)
                            .authorize(request, (_, _) -> true);
            assertEquals(right == Right.ROOT, verdict instanceof Verdict.Allowed);
        }
    }

    @Test
    void anOpenCallIsOutdatedByAChangeOfRightsAndNeverChangesItsUser() {
        node.enable();
        node.change(new AccountChange.GrantRole("anonymous", "unrestricted"));
        remote =
                new RemoteEnd(
                        AFAR,
                        "192.0.2.1",
                        true,
                        Optional.empty(),
                        Optional.of("app"),
                        List.of("ab"));
        CallAuthorizer call = authorizer(AccessPolicy.ACCESS_SIGNED_IN, new Metadata());
        assertEquals(new Verdict.Allowed(), beforeRequest(call));
        assertEquals(Optional.of(Caller.ANONYMOUS), call.permit().caller());
        call.admitted();
        assertFalse(call.isOutdated());

        var _ = node.addUser("app", Grant.of(Right.ROOT));

        assertTrue(call.isOutdated());
        assertEquals(Verdict.Refused.class, call.checkCredential().getClass());
    }

    @Test
    void anOpenCallIsOutdatedOnceItsTokenExpires() {
        node.enable();
        CallAuthorizer call = authorizerWith(AccessPolicy.ACCESS_KEYS, tokenOf("root", 1));
        assertFalse(call.isIdentified());
        assertEquals(new Verdict.Allowed(), beforeRequest(call));
        assertFalse(call.isOutdated());

        node.now = Instant.ofEpochMilli(1);

        assertTrue(call.isOutdated());
    }

    @Test
    void aCallIsJudgedByTheGroupThatItIsRoutedTo() {
        node.enable();
        var _ = node.addKeyspaceWithGroup("theirs");
        CallAuthorizer call =
                authorizer(AccessPolicy.ACCESS_LEASE, node.addUser("app", Grant.of(Right.LEASE)));
        assertEquals(new Verdict.Allowed(), beforeRequest(call));

        call.setGroup(new GroupId(2));

        assertInstanceOf(Verdict.Refused.class, beforeRequest(call));
    }

    @Test
    void aCredentialCountsIfTheCatchUpShowsThatUsersAreOn() {
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(Secrets.newApiKey()));
        CallAuthorizer call =
                node.access.authorizer(port, AccessPolicy.ACCESS_KEYS, group, remote, headers);
        List<Verdict> verdicts = new ArrayList<>();
        call.authenticate(headers, Assertions::fail, () -> verdicts.add(beforeRequest(call)));

        node.change(new AccountChange.Enable(""));
        node.runLoop();

        assertEquals(1, verdicts.size());
        assertInstanceOf(Verdict.Refused.class, verdicts.getFirst());
    }

    @Test
    void onlyAMembersCertificateWithoutAnotherCredentialCallsAsANode() {
        node.enable();
        node.setMembers("n1");
        Metadata app = node.addUser("app", Grant.of(Right.READ));
        Optional<Caller> asApp = Optional.of(node.privileges("app").user().caller());

        remote = certified(Optional.of("n1"), Optional.empty());
        assertEquals(Optional.empty(), callerOfStatus(new Metadata()));
        assertEquals(asApp, callerOfStatus(app));
        remote = certified(Optional.of("n9"), Optional.empty());
        assertEquals(Optional.of(Caller.ANONYMOUS), callerOfStatus(new Metadata()));
        remote = certified(Optional.empty(), Optional.of("app"));
        assertEquals(asApp, callerOfStatus(new Metadata()));
    }

    private Optional<Caller> callerOfStatus(Metadata headers) {
        CallAuthorizer call = authorizer(AccessPolicy.ACCESS_SIGNED_IN_OR_NODE, headers);
        assertEquals(new Verdict.Allowed(), beforeRequest(call));
        return call.permit().caller();
    }

    @Test
    void anOpenCallOfANodeLosesItsRightsWhenTheNodeIsRemoved() {
        node.enable();
        node.setMembers("n1", "n2");
        remote = certified(Optional.of("n2"), Optional.empty());
        CallAuthorizer call = authorizer(AccessPolicy.ACCESS_SIGNED_IN_OR_NODE, new Metadata());
        assertEquals(new Verdict.Allowed(), beforeRequest(call));

        node.setMembers("n1");

        assertEquals(new Verdict.Allowed(), beforeRequest(call));
        assertEquals(Optional.of(Caller.ANONYMOUS), call.permit().caller());
    }

    @Test
    void theMethodsOfMembersAreClosedToOthersEvenWhileUsersAreOff() {
        assertInstanceOf(
                Verdict.Rejected.class,
                beforeRequest(authorizer(AccessPolicy.ACCESS_MEMBER, new Metadata())));
    }

    @Test
    void theCallOfATenantAtTheClientPortGoesToItsHome() {
        node.enable();
        Metadata tenant = node.addUser("tenant");
        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));
        List<String> homes = new ArrayList<>();

        authorizer(AccessPolicy.ACCESS_KEYS, tenant)
                .selector()
                .select(
                        Optional.empty(),
                        Assertions::fail,
                        found -> homes.add(found.orElseThrow().name()));

        assertEquals(List.of("home"), homes);
    }

    @Test
    void aNonMemberLearnsNoUsersHomeByNamingThatUser() {
        node.enable();
        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));
        var forwarded = new Credential.Forwarded(node.privileges("tenant").user().caller());
        port = Port.PEERS;
        List<Optional<String>> homes = new ArrayList<>();

        for (RemoteEnd from : List.of(RemoteEnd.plain(AFAR), LOOPBACK)) {
            remote = from;
            authorizerWith(AccessPolicy.ACCESS_KEYS, forwarded)
                    .selector()
                    .select(
                            Optional.empty(),
                            Assertions::fail,
                            found -> homes.add(found.map(SelectedKeyspace::name)));
            node.runLoop();
        }

        assertEquals(List.of(Optional.empty(), Optional.of("home")), homes);
    }

    @Test
    void aUserSetsItsPasswordWithATokenButNotWithACertificate() {
        node.enable();
        var _ = node.addUser("app", Grant.of(Right.READ));
        Predicate<Credential> maySet =
                credential ->
                        authorizerWith(AccessPolicy.ACCESS_ROOT_OR_SELF, credential)
                                        .authorize(
                                                Optional.of(
                                                        SetPasswordRequest.getDefaultInstance()),
                                                (_, _) -> true)
                                instanceof Verdict.Allowed;

        assertTrue(maySet.test(tokenOf("app", 1)));
        assertTrue(maySet.test(new Credential.Forwarded(node.privileges("app").user().caller())));
        assertFalse(maySet.test(new Credential.Certificate(Optional.of("app"), List.of("ab"))));
    }

    @Test
    void theAuditLogGetsTheNameInACertificateOnlyWhereNoOtherCredentialCounts() {
        remote = certified(Optional.empty(), Optional.of("ann"));
        Function<AccessPolicy, Optional<String>> name =
                policy -> authorizer(policy, new Metadata()).userName();
        assertEquals(Optional.of("ann"), name.apply(AccessPolicy.ACCESS_KEYS));
        assertEquals(Optional.empty(), name.apply(AccessPolicy.ACCESS_OPEN));

        node.enable();

        assertEquals(Optional.empty(), name.apply(AccessPolicy.ACCESS_KEYS));
        assertEquals(Optional.of("ann"), name.apply(AccessPolicy.ACCESS_FIRST_USER));
    }

    @Test
    void aForwardedCallHasTheAddressOfItsClientOrElseOfItsMember() {
        port = Port.PEERS;
        List<String> addresses = new ArrayList<>();

        for (String client : List.of("192.0.2.7", "")) {
            var forwarded = new Metadata();
            new CallerHeader(Caller.ANONYMOUS, client).addTo(forwarded);
            addresses.add(authorizer(AccessPolicy.ACCESS_OPEN, forwarded).permit().address());
        }

        assertEquals(List.of("192.0.2.7", "192.0.2.1"), addresses);
    }
}
