package io.quorate.api.users;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.AccessControl;
import io.quorate.auth.Permit;
import io.quorate.call.AccessErrors;
import io.quorate.call.Observers;
import io.quorate.call.Requests;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.access.Right;
import io.quorate.core.access.User;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ResponseHeader;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Reads and changes the cluster's users and roles. They are stored in the metadata group (consensus
 * group 1). Runs on the event loop.
 *
 * @param otherLeader supplies a channel to the peer port of group 1's leader. The result is present
 *     only if another member is the leader
 */
public record AccountChanges(
        EventLoop loop,
        GroupContext group,
        AccessControl access,
        Supplier<Optional<Channel>> otherLeader) {

    /**
     * The longest wait for all consensus groups to copy a change of users or roles from the
     * metadata group (group 1). The client's response is delayed during this wait.
     */
    private static final long COPIES_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_MILLIS = 10;

    /**
     * Runs a change of users or roles on the leader of consensus group 1, which stores them. Used
     * for changes that this member starts on its own, without a client's request.
     *
     * @param remotely sends the change to the leader; called if another member is the leader
     * @param locally makes the change on this member; called in all other cases
     */
    void atLeader(long timeoutSeconds, Consumer<AuthGrpc.AuthStub> remotely, Runnable locally) {
        otherLeader
                .get()
                .map(AuthGrpc::newStub)
                .map(stub -> stub.withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS))
                .ifPresentOrElse(remotely, locally);
    }

    /** Submits a change on behalf of the call that is being handled. */
    void submit(AccountChange change, StreamObserver<AccountsResponse> call) {
        submit(Permit.ofCall(), change, call);
    }

    void submit(Permit permit, AccountChange change, StreamObserver<AccountsResponse> call) {
        submit(permit, change, AccountsResponse.newBuilder(), call);
    }

    /**
     * Proposes a change of users or roles to consensus group 1, which stores them, and responds to
     * the call.
     *
     * @param response the response to send. This method fills in the header, and lists the
     *     keyspaces whose own consensus groups have not copied the change yet
     */
    void submit(
            Permit permit,
            AccountChange change,
            AccountsResponse.Builder response,
            StreamObserver<AccountsResponse> call) {
        var command = new Command.ChangeAccounts(change);
        BiFunction<Outcome, ReplicaPosition, AccountsResponse> done =
                (_, position) -> response.setHeader(group.headers().ofChange(position)).build();
        Responses.checked(
                call,
                () -> {
                    requireUsers(permit, command);
                    group.writes().command(permit, command, afterCopies(permit, call), done);
                });
    }

    /**
     * Refuses a change of users or roles while authentication is off, unless the change turns
     * authentication on.
     *
     * <p>While authentication is off, log entries do not record who sent them. If authentication
     * were turned on just before such an entry is applied, the entry would change users or roles
     * without a permission check.
     */
    private void requireUsers(Permit permit, Command.ChangeAccounts command) {
        if (command.change().enables()) return;
        boolean isAuthorizedAtApply =
                permit.caller().isEmpty() || permit.bind(command) instanceof Command.By;
        if (!isAuthorizedAtApply || !access.rights().first().isEnabled())
            throw AccessErrors.of(AccountRefusal.USERS_OFF);
    }

    /** Hashes a password, and then submits the change built from the hash. */
    void submit(
            Permit permit,
            String password,
            Function<String, AccountChange> change,
            StreamObserver<AccountsResponse> call) {
        Consumer<String> submit = hash -> submit(permit, change.apply(hash), call);
        Responses.checked(
                call,
                () -> {
                    var command = new Command.ChangeAccounts(change.apply(""));
                    Requests.check(Limits.whyInvalid(command));
                    requireUsers(permit, command);
                    access.passwords().hash(password, why -> Responses.fail(call, why), submit);
                });
    }

    void setPassword(
            Permit permit, String user, String password, StreamObserver<AccountsResponse> call) {
        // An etcd client adds the user root before it enables authentication. In Quorate, root
        // already exists, so "adding" root only sets its password. Root can be added without a
        // password. Its hash must not be empty then, because an empty hash means "root has not been
        // added yet". Store the NO_PASSWORD marker in that case.
        boolean addsRoot = user.equals(User.ROOT) && access.rights().first().isOpen();
        Function<String, AccountChange> change =
                hash ->
                        new AccountChange.SetPassword(
                                user, addsRoot && hash.isEmpty() ? User.NO_PASSWORD : hash);
        submit(permit, password, change, call);
    }

    /**
     * Wraps {@code call} so that its response waits until the other consensus groups have copied a
     * change of users or roles from the metadata group (group 1).
     *
     * <p>After a timeout the response is sent anyway, and lists the keyspaces that still lack the
     * change. Both the wait and the list cover only the keyspaces that the caller is allowed to
     * see.
     */
    private StreamObserver<AccountsResponse> afterCopies(
            Permit permit, StreamObserver<AccountsResponse> call) {
        IntPredicate visible = permit.visibleKeyspaces();
        Consumer<AccountsResponse> await =
                done -> {
                    long version = access.rights().first().version();
                    awaitCopies(
                            () -> access.rights().laggingKeyspaces(version, visible),
                            System.nanoTime() + COPIES_NANOS_MAX,
                            done,
                            call);
                };
        return Observers.of(await, why -> Responses.fail(call, (StatusRuntimeException) why));
    }

    private void awaitCopies(
            Supplier<List<String>> keyspaces,
            long endNanos,
            AccountsResponse done,
            StreamObserver<AccountsResponse> call) {
        List<String> lagging = keyspaces.get();
        if (lagging.isEmpty() || System.nanoTime() - endNanos > 0 || Responses.isCancelled(call)) {
            Responses.send(call, done.toBuilder().addAllLaggingKeyspaces(lagging).build());
        } else {
            Runnable again = () -> awaitCopies(keyspaces, endNanos, done, call);
            var _ = loop.schedule(again, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Does a linearizable read of the users and roles. Fails the call unless authentication is on
     * and the caller has the root right.
     *
     * @param then receives the state that was read. If it throws a gRPC error, the call fails
     */
    void read(StreamObserver<?> call, BiConsumer<KeyValueMachine, ResponseHeader> then) {
        Permit permit = Permit.ofCall();
        var level = ReplicaInput.ReadLevel.LINEARIZABLE;
        group.read(
                level,
                call,
                (state, position) -> {
                    Access root = permit.authorize(state, user -> user.has(Right.ROOT));
                    ResponseHeader header = group.headers().ofRead(position, level);
                    if (!state.accounts().isEnabled())
                        Responses.fail(call, AccessErrors.of(AccountRefusal.USERS_OFF));
                    else if (root != Access.ALLOWED) Responses.fail(call, AccessErrors.of(root));
                    else Responses.checked(call, () -> then.accept(state, header));
                });
    }
}
