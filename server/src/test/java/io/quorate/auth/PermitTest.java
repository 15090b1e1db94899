package io.quorate.auth;

import static io.quorate.auth.TestAccessControl.bytes;
import static io.quorate.auth.TestAccessControl.grant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.quorate.call.FailureCallback;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Owner;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.store.MemoryStore;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** What a call may do once its user is known: the checks that run when it is served. */
final class PermitTest {

    private final TestAccessControl node = new TestAccessControl();

    @BeforeEach
    void enable() {
        node.enable();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Permit permitOf(String user, Grant... grants) {
        var _ = node.addUser(user, grants);
        return permitOf(user);
    }

    private Permit permitOf(String user) {
        var permit = new Permit(node.access.rights(), GroupId.FIRST, "");
        permit.setCaller(Optional.of(node.privileges(user).user().caller()));
        return permit;
    }

    @Test
    void theLogRecordsTheUserOfEachCommandButNotANode() {
        Permit app = permitOf("app", Grant.of(Right.LEASE));
        var command = new Command.KeepAliveLease(1);
        Caller caller = app.caller().orElseThrow();
        assertEquals(new Command.By(caller, Command.Purpose.DIRECT, command), app.bind(command));
        assertEquals(
                new Command.By(caller, Command.Purpose.LOCK, command), app.forLock().bind(command));
        assertEquals(app.caller(), app.in(new GroupId(2)).caller());
        assertEquals(command, Permit.NODE.bind(command));
        assertEquals(new Owner(caller.user(), false), app.owner(node.state));
    }

    @Test
    void aReadIsJudgedByTheRightsOfTheMomentAtWhichItIsServed() {
        Permit app = permitOf("app", grant(Right.READ, Keyspaces.DEFAULT, "a", "b"));
        List<Status.Code> refusals = new ArrayList<>();
        var caller =
                FailureCallback.of(
                        why -> Assertions.fail(why.toString()),
                        why -> refusals.add(why.getStatus().getCode()));
        ReadGuard granted = app.reading(keyspace -> new Keys.One(keyspace, bytes("a")));
        ReadGuard other = app.reading(keyspace -> new Keys.One(keyspace, bytes("b")));

        assertTrue(granted.admits(node.state, Keyspaces.DEFAULT, caller));
        assertFalse(other.admits(node.state, Keyspaces.DEFAULT, caller));
        node.change(new AccountChange.RevokeRole("app", "app"));
        assertFalse(granted.admits(node.state, Keyspaces.DEFAULT, caller));

        assertEquals(
                List.of(Status.Code.PERMISSION_DENIED, Status.Code.PERMISSION_DENIED), refusals);
    }

    @Test
    void theQueueOfALockNeedsTheRightToThatLock() {
        Permit app = permitOf("app", grant(Right.LOCK, Keyspaces.DEFAULT, "a", "b"));
        assertEquals(
                Access.ALLOWED, app.locking(bytes("a")).authorize(node.state, Keyspaces.DEFAULT));
        assertEquals(
                Access.DENIED, app.locking(bytes("b")).authorize(node.state, Keyspaces.DEFAULT));
    }

    @Test
    void aLeaseWithoutAnOwnerIsRevokedOnlyByAUserWhoMayDeleteEachOfItsKeys() {
        node.change(new AccountChange.GrantRole("anonymous", "unrestricted"));
        long lease = 7;
        node.apply(new Command.GrantLease(lease, Duration.ofHours(1).toNanos()));
        for (String key : List.of("a", "lock/7"))
            node.apply(
                    new Command.Put(
                            Keyspaces.DEFAULT, bytes(key), Bytes.EMPTY, lease, Previous.LEFT_OUT));
        Grant ofKey = grant(Right.WRITE, Keyspaces.DEFAULT, "a", "b");
        Grant ofLock = grant(Right.LOCK, Keyspaces.DEFAULT, "lock", "lock\0");

        assertEquals(Access.DENIED, permitOf("writer", ofKey).revoking(node.state, lease));
        assertEquals(Access.DENIED, permitOf("locker", ofLock).revoking(node.state, lease));
        assertEquals(Access.ALLOWED, permitOf("both", ofKey, ofLock).revoking(node.state, lease));
        assertEquals(
                Access.ALLOWED, permitOf("all", Grant.of(Right.WRITE)).revoking(node.state, lease));
    }

    @Test
    void eachOperationOfAPipelineNeedsItsOwnRight() {
        Permit app = permitOf("app", grant(Right.WRITE, Keyspaces.DEFAULT, "a", "b"));
        Function<String, PipelineOperation> put =
                key ->
                        PipelineOperation.newBuilder()
                                .setPut(
                                        PutRequest.newBuilder()
                                                .setKey(ByteString.copyFromUtf8(key)))
                                .build();
        assertEquals(Access.ALLOWED, app.authorize(put.apply("a")));
        assertEquals(Access.DENIED, app.authorize(put.apply("b")));
        var mayBeARetry = put.apply("b").toBuilder();
        mayBeARetry.getPutBuilder().getContextBuilder().setClientId(7);
        assertEquals(Access.ALLOWED, app.authorize(mayBeARetry.build()));
    }

    @Test
    void aTenantSeesOnlyItsOwnKeyspaceAndGroup() {
        int home = node.addKeyspaceWithGroup("home");
        int other = node.addKeyspaceWithGroup("other");
        node.change(new AccountChange.SetHome("tenant", home));
        Permit tenant = permitOf("tenant");

        assertTrue(tenant.isTenant());
        assertEquals(
                List.of(home),
                IntStream.of(home, other).filter(tenant.visibleKeyspaces()).boxed().toList());
        assertTrue(tenant.sees(new GroupId(2)));
        assertFalse(tenant.sees(new GroupId(3)));
        assertFalse(permitOf("app", Grant.of(Right.LEASE)).isTenant());
    }

    @Test
    void aChangeOfRightsAwaitsEachGroupThatHasNotAppliedIt() {
        int first = node.addKeyspaceWithGroup("first");
        var _ = node.addKeyspaceWithGroup("second");
        KnownRights rights = node.access.rights();
        long version = rights.first().version();
        assertEquals(List.of("first", "second"), rights.laggingKeyspaces(version, _ -> true));
        assertEquals(List.of("first"), rights.laggingKeyspaces(version, id -> id == first));

        node.access.add(new GroupId(2), node.state);
        assertEquals(List.of("second"), rights.laggingKeyspaces(version, _ -> true));
    }

    @Test
    void aLeaseWithTooManyKeysToCheckNeedsTheRightToWriteEverywhere() {
        node.change(new AccountChange.GrantRole("anonymous", "unrestricted"));
        node.apply(new Command.GrantLease(7, Duration.ofHours(1).toNanos()));
        Permit app = permitOf("app", grant(Right.WRITE, Keyspaces.DEFAULT, "a", "b"));
        Consumer<String> attach =
                key ->
                        node.apply(
                                new Command.Put(
                                        Keyspaces.DEFAULT,
                                        bytes(key),
                                        Bytes.EMPTY,
                                        7,
                                        Previous.LEFT_OUT));
        for (int i = 0; i < 1_000; i++) attach.accept("a" + i);
        assertEquals(Access.ALLOWED, app.revoking(node.state, 7));

        attach.accept("another");
        attach.accept("key of somebody else");

        assertEquals(Access.DENIED, app.revoking(node.state, 7));
        assertEquals(
                Access.ALLOWED, permitOf("all", Grant.of(Right.WRITE)).revoking(node.state, 7));
    }

    @Test
    void aReadNamesItsKeysSoThatItWaitsForATransactionThatHoldsThem() {
        ReadGuard guard = Permit.NODE.reading(keyspace -> new Keys.One(keyspace, bytes("a")));

        assertEquals(Optional.of(KeySpan.ofKey(5, bytes("a"))), guard.keys(5));
        assertEquals(Access.ALLOWED, guard.authorize(node.state, 5));
    }

    @Test
    void aKeyspaceThatIsHalfLoadedIsNotRead() {
        int keyspace = node.addKeyspaceWithGroup("restored");
        KeyspaceLocation listed = node.state.directory().locations().getFirst();
        Route loading =
                new Route.InGroup(EngineKind.RAFT, Members.NONE)
                        .withLoad(Optional.of(new Route.InitialLoad("backup", 0)));
        var store = new MemoryStore();
        assertTrue(
                InitialState.writeIfAbsent(
                        store,
                        new KeyspaceLocation(listed.group(), listed.keyspace(), loading),
                        0));
        List<Status> refusals = new ArrayList<>();
        var caller =
                FailureCallback.of(
                        why -> Assertions.fail(why.toString()),
                        why -> refusals.add(why.getStatus()));

        assertFalse(
                permitOf("root")
                        .locking(bytes("a"))
                        .admits(new KeyValueMachine(store), keyspace, caller));

        assertEquals(
                List.of(KeyspaceErrors.loading().getStatus().getDescription()),
                refusals.stream().map(Status::getDescription).toList());
    }

    @Test
    void noCommandNamesAUserWhileUsersAreOff() {
        Permit root = permitOf("root");
        var command = new Command.KeepAliveLease(1);

        node.change(new AccountChange.Disable());

        assertEquals(command, root.bind(command));
    }

    @Test
    void withoutARootUserANodesOwnCommandGetsNoMoreRightsThanTheCaller() {
        var permit = new Permit(new KnownRights(() -> Directory.EMPTY), GroupId.FIRST, "");

        assertEquals(Optional.of(Caller.ANONYMOUS), permit.asRoot().caller());
    }
}
