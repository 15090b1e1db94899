package io.quorate.auth;

import static io.quorate.boot.GrpcCalls.assertDenied;
import static io.quorate.boot.GrpcCalls.assertRefused;
import static io.quorate.boot.GrpcCalls.assertUnauthenticated;
import static io.quorate.boot.GrpcCalls.bytes;
import static io.quorate.boot.GrpcCalls.detail;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.in;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.refusal;
import static io.quorate.boot.GrpcCalls.right;
import static io.quorate.boot.GrpcCalls.signIn;
import static io.quorate.boot.GrpcCalls.with;
import static io.quorate.boot.UserCluster.to;
import static io.quorate.v1.Right.RIGHT_LEASE;
import static io.quorate.v1.Right.RIGHT_LOCK;
import static io.quorate.v1.Right.RIGHT_READ;
import static io.quorate.v1.Right.RIGHT_WRITE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.quorate.adapter.tls.TestCertificate;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.UserCluster;
import io.quorate.boot.UserCluster.Account;
import io.quorate.call.AccessErrors;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.AuthStatusRequest;
import io.quorate.v1.ClientsGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.Compare;
import io.quorate.v1.DeleteKeyspaceRequest;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Event;
import io.quorate.v1.Fence;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.Group;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.KeyRange;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.MaintenanceGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.ReadSnapshotRequest;
import io.quorate.v1.RegisterClientRequest;
import io.quorate.v1.Relation;
import io.quorate.v1.RequestContext;
import io.quorate.v1.RevokeCertificateRequest;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.TimeToLiveRequest;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.UsersGrpc;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.Address;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What a user's rights allow on the wire, through a follower. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RightsTest {

    private static UserCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new UserCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KvGrpc.KvBlockingV2Stub kv(Account account, String keyspace) throws Exception {
        return KvGrpc.newBlockingV2Stub(to(keyspace, cluster.as(cluster.follower(), account)));
    }

    private static long rootPuts(String keyspace, String key) throws Exception {
        var root = KvGrpc.newBlockingV2Stub(to(keyspace, cluster.root(1)));
        return done(() -> root.put(put(keyspace, key).build())).getHeader().getRevision();
    }

    private static TxnResponse txn(Account account, Txn.Builder txn) throws Exception {
        return kv(account, "").txn(TxnRequest.newBuilder().setTxn(txn).build());
    }

    private static TxnOperation.Builder putOf(String key, boolean returnsPrevious) {
        return TxnOperation.newBuilder()
                .setPut(TxnPut.newBuilder().setKey(bytes(key)).setReturnPrevious(returnsPrevious));
    }

    private static long leaseOf(Account account) throws Exception {
        return done(() ->
                        leases(account)
                                .grant(GrantLeaseRequest.newBuilder().setTtlMs(600_000).build()))
                .getLease();
    }

    private static LeasesGrpc.LeasesBlockingV2Stub leases(Account account) throws Exception {
        return LeasesGrpc.newBlockingV2Stub(cluster.as(cluster.follower(), account));
    }

    private static RequestContext firstWriteOfNewClient(Account account) throws Exception {
        var clients = ClientsGrpc.newBlockingV2Stub(cluster.as(1, account));
        long id =
                done(() -> clients.register(RegisterClientRequest.getDefaultInstance()))
                        .getClientId();
        return in("").setClientId(id).setSequence(1).setLowestUnanswered(1).build();
    }

    /** etcd, GHSA-xg4h-6gfc-h4m8. */
    @Test
    void oneReadableKeyAllowsNoWatchOrRangeFromIt() throws Exception {
        Account app = cluster.add(onKey(RIGHT_READ, "", "a"));
        var watches = WatchGrpc.newBlockingV2Stub(cluster.as(1, app));
        var endless =
                WatchRequest.newBuilder()
                        .setRange(KeyRange.newBuilder().setStart(bytes("a")))
                        .build();

        assertDenied(() -> watches.watch(endless).read());
        assertDenied(() ->
                kv(app, "").range(RangeRequest.newBuilder().setStart(bytes("a")).build()).read());
        assertTrue(
                done(() ->
                                kv(app, "")
                                        .range(
                                                RangeRequest.newBuilder()
                                                        .setStart(bytes("a"))
                                                        .setEnd(bytes("a\0"))
                                                        .build())
                                        .read())
                        .getLast());
    }

    /** etcd, GHSA-rfx7-8w68-q57q and CVE-2026-44283. */
    @Test
    void aTransactionDemandsTheRightsOfAllItsParts() throws Exception {
        Account app = cluster.add(onKey(RIGHT_WRITE, "", "mine"));
        var nested =
                TxnOperation.newBuilder()
                        .setTxn(Txn.newBuilder().addFailure(putOf("other", false)));
        var compare =
                Compare.newBuilder()
                        .setKey(bytes("mine"))
                        .setRelation(Relation.EQUAL)
                        .setVersion(0);

        assertDenied(() ->
                txn(app, Txn.newBuilder().addSuccess(putOf("mine", false)).addFailure(nested)));
        assertDenied(() -> txn(app, Txn.newBuilder().addSuccess(putOf("mine", true))));
        assertDenied(() -> txn(app, Txn.newBuilder().addCompares(compare)));
        assertTrue(
                done(() -> txn(app, Txn.newBuilder().addSuccess(putOf("mine", false))))
                        .getResult()
                        .getSucceeded());
    }

    /** etcd, CVE-2023-32082. */
    @Test
    void theLeaseOfAnotherUserDoesNotExist() throws Exception {
        Account owner =
                cluster.add(
                        right(RIGHT_LEASE),
                        right(RIGHT_LOCK),
                        right(RIGHT_WRITE),
                        right(RIGHT_READ));
        Account other = cluster.add(right(RIGHT_LEASE), right(RIGHT_LOCK), right(RIGHT_WRITE));
        long lease = leaseOf(owner);
        done(() -> kv(owner, "").put(put("", "expiring").setTtlMs(600_000).build()));
        long ofTtl = done(() -> kv(owner, "").get(get("", "expiring").build())).getKv().getLease();
        var lock = LockRequest.newBuilder().setName(bytes("held")).setLease(lease).build();
        Fence held =
                done(() -> LocksGrpc.newBlockingV2Stub(cluster.as(1, owner)).lock(lock)).getFence();
        var locks = LocksGrpc.newBlockingV2Stub(cluster.as(1, other));

        for (GrpcCalls.Call<?> call :
                List.<GrpcCalls.Call<?>>of(
                        () -> kv(other, "").put(put("", "k").setLease(lease).build()),
                        () ->
                                leases(other)
                                        .timeToLive(
                                                TimeToLiveRequest.newBuilder()
                                                        .setLease(lease)
                                                        .build()),
                        () ->
                                leases(other)
                                        .keepOnce(
                                                KeepLeaseRequest.newBuilder()
                                                        .setLease(lease)
                                                        .build()),
                        () ->
                                leases(other)
                                        .revoke(
                                                RevokeLeaseRequest.newBuilder()
                                                        .setLease(lease)
                                                        .build()),
                        () ->
                                leases(other)
                                        .revoke(
                                                RevokeLeaseRequest.newBuilder()
                                                        .setLease(ofTtl)
                                                        .build()),
                        () -> locks.lock(lock),
                        () -> locks.unlock(UnlockRequest.newBuilder().setFence(held).build()))) {
            assertRefused(Status.Code.NOT_FOUND, ErrorReason.LEASE_NOT_FOUND, call);
        }
        assertEquals(
                List.of(),
                done(() -> leases(other).list(ListLeasesRequest.getDefaultInstance()))
                        .getLeasesList());
        assertEquals(
                List.of(lease, ofTtl),
                done(() -> leases(owner).list(ListLeasesRequest.getDefaultInstance()))
                        .getLeasesList());
    }

    @Test
    void theClientOfAnotherUserIsUnknown() throws Exception {
        RequestContext numbered = firstWriteOfNewClient(cluster.add(right(RIGHT_WRITE)));
        Account other = cluster.add(right(RIGHT_WRITE));

        assertRefused(
                Status.Code.NOT_FOUND,
                ErrorReason.CLIENT_UNKNOWN,
                () -> kv(other, "").put(put("", "k").setContext(numbered).build()));
    }

    @Test
    void aRepeatedWriteStaysDoneAndLosesItsAnswerWithTheRight() throws Exception {
        Account app = cluster.add(right(RIGHT_WRITE), right(RIGHT_READ));
        RequestContext numbered = firstWriteOfNewClient(app);
        var write = put("", "once").setContext(numbered).setReturnPrevious(true).build();
        done(() -> kv(app, "").put(write));

        cluster.revoke(app, right(RIGHT_READ));

        ErrorDetail repeated = detail(refusal(() -> kv(app, "").put(write)));
        assertEquals(ErrorReason.ANSWER_NOT_KEPT, repeated.getReason());
        assertEquals(OperationOutcome.DONE, repeated.getOutcome());
        assertDenied(() ->
                kv(app, "")
                        .put(
                                write.toBuilder()
                                        .setContext(numbered.toBuilder().setSequence(2))
                                        .build()));
    }

    @Test
    void aLockNeedsItsOwnRightAndGivesNoOther() throws Exception {
        Account locker = cluster.add(onKey(RIGHT_LOCK, "", "job"), right(RIGHT_LEASE));
        Account writer = cluster.add(right(RIGHT_WRITE));
        var lock = LockRequest.newBuilder().setName(bytes("job")).setLease(leaseOf(locker));
        var locks = LocksGrpc.newBlockingV2Stub(cluster.as(cluster.follower(), locker));
        Fence fence = done(() -> locks.lock(lock.build())).getFence();

        assertDenied(() -> kv(locker, "").put(put("", fence.getKey().toStringUtf8()).build()));
        assertDenied(() -> locks.lock(lock.setName(bytes("job/other")).build()));
        for (Fence staleOrNot : List.of(fence, fence.toBuilder().setCreateRevision(1).build())) {
            assertDenied(() ->
                    kv(writer, "")
                            .put(put("", "k").setContext(in("").setFence(staleOrNot)).build()));
        }
        assertTrue(
                done(() -> locks.unlock(UnlockRequest.newBuilder().setFence(fence).build()))
                        .getReleased());
    }

    @ParameterizedTest
    @ValueSource(strings = {"side", "orders", "carts"})
    void aNewRightHoldsAtOnceAtEveryMemberAndEndsWhenItIsTaken(String keyspace) throws Exception {
        Account app = cluster.add();
        for (int node : UserCluster.ALL) {
            String key = app.name() + node;
            var kv = KvGrpc.newBlockingV2Stub(to(keyspace, cluster.as(node, app)));
            RoleGrant[] rights = {
                onKey(RIGHT_READ, keyspace, key), onKey(RIGHT_WRITE, keyspace, key)
            };

            cluster.grant(app, rights);
            done(() -> kv.put(put(keyspace, key).build()));
            assertEquals(
                    bytes("value"),
                    done(() -> kv.get(get(keyspace, key).build())).getKv().getValue());
            assertDenied(() -> kv.get(get(keyspace, key + "x").build()));

            cluster.revoke(app, rights);
            cluster.awaitRights();
            assertDenied(() -> kv.put(put(keyspace, key).build()));
            assertDenied(() -> kv.get(get(keyspace, key).build()));
        }
    }

    @Test
    void aForbiddenKeyspaceOrGroupLooksLikeAnAbsentOne() throws Exception {
        Account app = cluster.add(onKey(RIGHT_READ, "", "k"));
        Channel member = cluster.as(cluster.follower(), app);
        Set<String> answers = new TreeSet<>();
        for (int group : List.of(1, 2, 3, 77)) {
            Channel channel = with(member, "quorate-group", group);
            var kv = KvGrpc.newBlockingV2Stub(channel);
            for (String keyspace : List.of("side", "orders", "carts", "absent")) {
                for (GrpcCalls.Call<?> call :
                        List.<GrpcCalls.Call<?>>of(
                                () -> kv.get(get(keyspace, "k").build()),
                                () ->
                                        kv.put(
                                                put(keyspace, "")
                                                        .setContext(in(keyspace).setClientId(1))
                                                        .build()),
                                () ->
                                        kv.txn(
                                                TxnRequest.newBuilder()
                                                        .setContext(in(keyspace))
                                                        .build()),
                                () ->
                                        KeyspacesGrpc.newBlockingV2Stub(channel)
                                                .describe(
                                                        DescribeKeyspaceRequest.newBuilder()
                                                                .setName(keyspace)
                                                                .build()))) {
                    StatusException refusal = refusal(call);
                    answers.add(refusal.getMessage() + " " + detail(refusal));
                }
            }
        }
        assertEquals(
                Set.of(
                        "PERMISSION_DENIED: permission denied; not done"
                                + " reason: PERMISSION_DENIED\noutcome: NOT_DONE\n"),
                answers);
        var listed =
                done(() ->
                        KeyspacesGrpc.newBlockingV2Stub(member)
                                .list(ListKeyspacesRequest.getDefaultInstance()));
        assertEquals(
                List.of("default"),
                listed.getKeyspacesList().stream().map(Keyspace::getName).toList());
        var groups =
                done(() ->
                        GroupsGrpc.newBlockingV2Stub(member)
                                .list(ListGroupsRequest.getDefaultInstance()));
        assertEquals(List.of(1), groups.getGroupsList().stream().map(Group::getNumber).toList());
        assertEquals(List.of(), groups.getServingRingsList());
    }

    @Test
    void aGrantDoesNotPassToANewKeyspaceOfTheSameName() throws Exception {
        var keyspaces = KeyspacesGrpc.newBlockingV2Stub(cluster.root(1));
        done(() -> keyspaces.create(GrpcCalls.keyspace("again").build()));
        Account app = cluster.add(onKey(RIGHT_WRITE, "again", "k"));
        done(() -> kv(app, "again").put(put("again", "k").build()));

        done(() -> keyspaces.delete(DeleteKeyspaceRequest.newBuilder().setName("again").build()));
        done(() -> keyspaces.create(GrpcCalls.keyspace("again").build()));

        assertDenied(() -> kv(app, "again").put(put("again", "k").build()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"side", "orders"})
    void aWatchGetsAllBeforeItsRightIsTakenAndNothingAfter(String keyspace) throws Exception {
        RoleGrant read = onKey(RIGHT_READ, keyspace, "watched");
        Account app = cluster.add(read);
        long before = rootPuts(keyspace, "watched");
        var request =
                WatchRequest.newBuilder()
                        .setContext(in(keyspace))
                        .setKey(bytes("watched"))
                        .setFromRevision(before)
                        .build();
        var watch =
                WatchGrpc.newBlockingV2Stub(to(keyspace, cluster.as(cluster.follower(), app)))
                        .watch(request);
        List<Event> events = new ArrayList<>(watch.read().getEventsList());
        long last = rootPuts(keyspace, "watched");

        assertEquals(List.of(), cluster.revoke(app, read).getLaggingKeyspacesList());
        rootPuts(keyspace, "watched");

        assertDenied(() -> {
            while (true) events.addAll(watch.read().getEventsList());
        });
        assertEquals(
                List.of(before, last),
                events.stream().map(event -> event.getKv().getModRevision()).toList());
    }

    @Test
    void aPipelineJudgesEachOperationAndEndsWithItsCredential() throws Exception {
        Account app = cluster.add(onKey(RIGHT_WRITE, "", "piped"));
        var pipeline = kv(app, "").pipeline();
        var allowed = PipelineOperation.newBuilder().setPut(put("", "piped"));
        pipeline.write(
                PipelineRequest.newBuilder()
                        .addOperations(PipelineOperation.newBuilder().setPut(put("", "other")))
                        .addOperations(PipelineOperation.newBuilder().setGet(get("", "piped")))
                        .addOperations(
                                PipelineOperation.newBuilder().setPut(put("absent", "piped")))
                        .addOperations(allowed)
                        .build());
        List<ErrorReason> results = new ArrayList<>();
        while (results.size() < 4)
            pipeline.read()
                    .getResultsList()
                    .forEach(result -> results.add(result.getFailure().getDetail().getReason()));
        ErrorReason denied = ErrorReason.PERMISSION_DENIED;
        assertEquals(
                List.of(denied, denied, denied, ErrorReason.ERROR_REASON_UNSPECIFIED), results);

        done(() ->
                cluster.users()
                        .deleteKey(
                                ApiKeyRequest.newBuilder()
                                        .setName(app.name())
                                        .setKeyName("key")
                                        .build()));

        assertUnauthenticated(pipeline::read);
    }

    @Test
    void aCertificateNamesItsUserUntilItIsRevoked() throws Exception {
        Account app = cluster.add(right(RIGHT_READ));
        TestCertificate certificate = cluster.nodes.ca.user(app.name());
        Channel channel = cluster.nodes.secure(cluster.clientPort(2), certificate.keyManagers());
        assertEquals(
                app.name(),
                done(() ->
                                AuthGrpc.newBlockingV2Stub(channel)
                                        .status(AuthStatusRequest.getDefaultInstance()))
                        .getUser());
        var watch =
                WatchGrpc.newBlockingV2Stub(channel)
                        .watch(WatchRequest.newBuilder().setKey(bytes("quiet")).build());
        watch.read();

        done(() ->
                cluster.users()
                        .revokeCertificate(
                                RevokeCertificateRequest.newBuilder()
                                        .setFingerprint(certificate.fingerprint())
                                        .build()));

        assertUnauthenticated(watch::read);
        assertUnauthenticated(() -> KvGrpc.newBlockingV2Stub(channel).get(get("", "k").build()));
        Channel twin =
                cluster.nodes.secure(
                        cluster.clientPort(1), certificate.withOtherSignature().keyManagers());
        cluster.awaitRights();
        assertUnauthenticated(() -> KvGrpc.newBlockingV2Stub(twin).get(get("", "k").build()));
    }

    /** It may be a removed member, or a node that wants to join. */
    @Test
    void aNodeThatIsNoMemberGetsTheStatusOfAUserWithoutRights() throws Exception {
        Channel node =
                cluster.nodes.secure(
                        cluster.clientPort(1), cluster.nodes.ca.node("n9").keyManagers());
        var status =
                done(() ->
                        ClusterGrpc.newBlockingV2Stub(node)
                                .status(StatusRequest.getDefaultInstance()));
        assertEquals("n1", status.getHeader().getNode());
        assertTrue(status.getDigest().isEmpty());
        var groups =
                done(() ->
                        GroupsGrpc.newBlockingV2Stub(node)
                                .list(ListGroupsRequest.getDefaultInstance()));
        assertFalse(groups.toString().contains("orders"), groups::toString);
    }

    @Test
    void theRightToLockChangesNoKeyThatOnlyLooksLikeAPlace() throws Exception {
        Account locker = cluster.add(onKey(RIGHT_LOCK, "", "record"), right(RIGHT_LEASE));
        String key = "record/" + Long.toHexString(leaseOf(locker));
        var root = KvGrpc.newBlockingV2Stub(cluster.root(1));
        long created = done(() -> root.put(put("", key).build())).getHeader().getRevision();
        var proclaim =
                ProclaimRequest.newBuilder()
                        .setFence(Fence.newBuilder().setKey(bytes(key)).setCreateRevision(created))
                        .setValue(bytes("changed"));

        var elections = ElectionsGrpc.newBlockingV2Stub(cluster.as(1, locker));
        assertEquals(ErrorReason.FENCE_STALE, reason(() -> elections.proclaim(proclaim.build())));
        assertEquals(created, done(() -> root.get(get("", key).build())).getKv().getModRevision());
    }

    @Test
    void aNodeIsNoUserAndNobodyElseMayNameACaller() throws Exception {
        Channel node =
                cluster.nodes.secure(
                        cluster.clientPort(1), cluster.nodes.ca.node("n2").keyManagers());
        Address peerPort = cluster.nodes.config(1).addresses().peerListen();
        Channel outsider =
                cluster.nodes.secure(peerPort, cluster.nodes.ca.node("n9").keyManagers());

        assertUnauthenticated(() -> KvGrpc.newBlockingV2Stub(node).get(get("", "k").build()));
        assertEquals(
                "n1",
                done(() ->
                                ClusterGrpc.newBlockingV2Stub(node)
                                        .status(StatusRequest.getDefaultInstance()))
                        .getHeader()
                        .getNode());
        for (Channel channel : List.of(node, cluster.root(1), outsider)) {
            assertDenied(() ->
                    KvGrpc.newBlockingV2Stub(with(channel, "quorate-caller", "1,0,127.0.0.1"))
                            .get(get("", "k").build()));
        }
        var ofOutsider =
                KvGrpc.newBlockingV2Stub(with(outsider, "quorate-caller", "1,0,127.0.0.1"));
        assertTrue(
                AccessErrors.isNotMember(
                        Status.fromThrowable(refusal(() -> ofOutsider.get(get("", "k").build())))));
    }

    @Test
    void aMemberReadsNoSnapshotAtThePeerPortOfItsOwnAccord() throws Exception {
        Address peerPort = cluster.nodes.config(1).addresses().peerListen();
        var member =
                MaintenanceGrpc.newBlockingV2Stub(
                        cluster.nodes.secure(peerPort, cluster.nodes.ca.node("n2").keyManagers()));

        assertDenied(() -> member.readSnapshot(ReadSnapshotRequest.getDefaultInstance()));
    }

    @Test
    void aNewPasswordEndsOlderTokensAndOnlyItsUserMaySetIt() throws Exception {
        Account app = cluster.add(right(RIGHT_READ));
        cluster.setPassword(app, "first");
        String token = done(() -> signIn(cluster.anonymous(1), app.name(), "first"));
        for (int node : UserCluster.ALL)
            done(() -> KvGrpc.newBlockingV2Stub(cluster.as(node, token)).get(get("", "k").build()));
        var self = UsersGrpc.newBlockingV2Stub(cluster.as(cluster.follower(), token));
        var change = SetPasswordRequest.newBuilder().setPassword("second");
        assertDenied(() -> self.setPassword(change.setName("root").build()));

        done(() -> self.setPassword(change.setName(app.name()).build()));

        for (int node : UserCluster.ALL)
            assertUnauthenticated(() ->
                    KvGrpc.newBlockingV2Stub(cluster.as(node, token)).get(get("", "k").build()));
        String wrong =
                refusal(() -> signIn(cluster.anonymous(1), app.name(), "first")).getMessage();
        assertEquals("UNAUTHENTICATED: wrong user name or password; not done", wrong);
        assertEquals(
                wrong, refusal(() -> signIn(cluster.anonymous(1), "nobody", "first")).getMessage());
    }

    @Test
    void aKeyMakesNoPasswordAndShowsNoDigest() throws Exception {
        Account app = cluster.add(right(RIGHT_READ));
        Channel member = cluster.as(cluster.follower(), app);
        var own =
                SetPasswordRequest.newBuilder().setName(app.name()).setPassword("for good").build();

        assertDenied(() -> UsersGrpc.newBlockingV2Stub(member).setPassword(own));
        assertTrue(
                done(() ->
                                ClusterGrpc.newBlockingV2Stub(member)
                                        .status(StatusRequest.getDefaultInstance()))
                        .getDigest()
                        .isEmpty());
    }

    @Test
    void aRequestThatIsHeldBackIsJudgedWhenItIsServed() throws Exception {
        Account app = cluster.add(right(RIGHT_WRITE));
        Channel member = to("carts", cluster.as(cluster.leader(), app));
        var held = GrpcCalls.begin(member, KvGrpc.getPutMethod());
        held.write(put("carts", "late").build());
        // This one follows it on the same connection.
        done(() -> KvGrpc.newBlockingV2Stub(member).put(put("carts", "early").build()));

        cluster.revoke(app, right(RIGHT_WRITE));
        held.halfClose();

        assertDenied(held::read);
    }

    @Test
    void namesThatCouldForgeALineAreRefused() throws Exception {
        for (String name : List.of("", "a\nb", "<b>", "a b", "\u202eroot", "a".repeat(65))) {
            assertEquals(
                    ErrorReason.INVALID,
                    reason(() ->
                            cluster.users()
                                    .add(AddUserRequest.newBuilder().setName(name).build())));
        }
    }
}
