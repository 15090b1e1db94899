package io.quorate.api.users;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.AccessControl;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.AccessErrors;
import io.quorate.call.FailureCallback;
import io.quorate.call.Observers;
import io.quorate.call.Requests;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.access.Right;
import io.quorate.core.access.User;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.transport.Responses;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.ResponseHeader;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Submits changes of users and roles to group 1, and reads them. Runs on the event loop. */
public final class AccountChanges {

    /**
     * The longest time that the response to an account change waits for all groups to copy the
     * change.
     */
    private static final long COPIES_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_MILLIS = 10;

    private final EventLoop loop;
    private final GroupContext group;
    private final AccessControl access;

    public AccountChanges(EventLoop loop, GroupContext group, AccessControl access) {
        this.loop = loop;
        this.group = group;
        this.access = access;
    }

    /** Submits a change on behalf of the call that is being handled. */
    void submit(AccountChange change, StreamObserver<AccountsResponse> call) {
        submit(Permit.ofCall(), change, call);
    }

    void submit(Permit permit, AccountChange change, StreamObserver<AccountsResponse> call) {
        submit(permit, change, AccountsResponse.newBuilder(), call);
    }

    /**
     * @param response the response's fields, other than its header and the lagging keyspaces
     */
    void submit(
            Permit permit,
            AccountChange change,
            AccountsResponse.Builder response,
            StreamObserver<AccountsResponse> call) {
        Responses.checked(
                call,
                () -> {
                    var command = new Command.ChangeAccounts(change);
                    requireUsers(permit, command);
                    group.writes()
                            .command(
                                    permit,
                                    command,
                                    afterCopies(call),
                                    (_, position) ->
                                            response.setHeader(group.headers().ofChange(position))
                                                    .build());
                });
    }

    /**
     * Refuses a change while authentication is off, unless the change turns it on. The state
     * machine trusts a change that names no user, so an unauthorized call must never submit one.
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
        Responses.checked(
                call,
                () -> {
                    var command = new Command.ChangeAccounts(change.apply(""));
                    Requests.check(Limits.whyInvalid(command));
                    requireUsers(permit, command);
                    access.passwords()
                            .hash(
                                    password,
                                    why -> Responses.fail(call, why),
                                    hash -> submit(permit, change.apply(hash), call));
                });
    }

    void resetRoot(Permit permit, String password, StreamObserver<AccountsResponse> call) {
        submit(permit, password, hash -> new AccountChange.SetPassword(User.ROOT, hash), call);
    }

    private StreamObserver<AccountsResponse> afterCopies(StreamObserver<AccountsResponse> call) {
        return Observers.of(
                done ->
                        awaitCopies(
                                access.rights().first().version(),
                                System.nanoTime() + COPIES_NANOS_MAX,
                                done,
                                call),
                refusal -> Responses.fail(call, (StatusRuntimeException) refusal));
    }

    private void awaitCopies(
            long version,
            long endNanos,
            AccountsResponse done,
            StreamObserver<AccountsResponse> call) {
        List<String> lagging = access.rights().laggingKeyspaces(version);
        if (lagging.isEmpty() || System.nanoTime() - endNanos > 0 || Responses.isCancelled(call)) {
            Responses.send(call, done.toBuilder().addAllLaggingKeyspaces(lagging).build());
        } else {
            var _ =
                    loop.schedule(
                            () -> awaitCopies(version, endNanos, done, call),
                            POLL_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Does a linearizable read of the accounts. Requires root, and that authentication is on.
     *
     * @param then may throw a gRPC error, which fails the call
     */
    void read(StreamObserver<?> call, BiConsumer<KeyValueMachine, ResponseHeader> then) {
        Permit permit = Permit.ofCall();
        FailureCallback caller = FailureCallback.of(call, group.failures());
        ReadGuard guard = (state, _) -> permit.authorize(state, user -> user.has(Right.ROOT));
        group.names()
                .read(
                        ReadLevel.LINEARIZABLE::read,
                        Keyspaces.DEFAULT_NAME,
                        caller,
                        (state, position, keyspace) -> {
                            if (!state.accounts().isEnabled())
                                caller.refused(AccessErrors.of(AccountRefusal.USERS_OFF));
                            else if (guard.admits(state, keyspace, caller))
                                Responses.checked(
                                        call,
                                        () ->
                                                then.accept(
                                                        state,
                                                        ReadLevel.LINEARIZABLE.header(
                                                                group.headers(), position)));
                        });
    }
}
