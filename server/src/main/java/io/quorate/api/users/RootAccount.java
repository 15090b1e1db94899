package io.quorate.api.users;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AccessControl;
import io.quorate.auth.Permit;
import io.quorate.auth.audit.AuditLine;
import io.quorate.call.AccessErrors;
import io.quorate.call.Observers;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.User;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ResetRootRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets this member's operator inspect and reset the root user. Any thread may use it. */
public final class RootAccount {

    /** The timeout of a reset. It is long, as the leader may have many passwords to hash first. */
    private static final long RESET_SECONDS_MAX = 20;

    private final Executor loop;
    private final AccessControl access;
    private final AccountChanges changes;
    private final Supplier<Optional<Channel>> otherLeader;

    /**
     * @param otherLeader a channel to the peer port of group 1's leader, if that is another member
     */
    public RootAccount(
            Executor loop,
            AccessControl access,
            AccountChanges changes,
            Supplier<Optional<Channel>> otherLeader) {
        this.loop = loop;
        this.access = access;
        this.changes = changes;
        this.otherLeader = otherLeader;
    }

    /**
     * Root's credential generation (a counter that rises when its credentials are revoked); empty
     * while authentication is off. Fails without a leader.
     */
    public Future<Optional<Long>> generation() {
        var result = new CompletableFuture<Optional<Long>>();
        loop.execute(
                () ->
                        access.sync()
                                .catchUp(
                                        isCurrent -> {
                                            Accounts accounts = access.rights().first();
                                            if (isCurrent)
                                                result.complete(
                                                        accounts.named(User.ROOT)
                                                                .filter(_ -> accounts.isEnabled())
                                                                .map(User::generation));
                                            else
                                                result.completeExceptionally(
                                                        AccessErrors.notConfirmed());
                                        }));
        return result;
    }

    /** Sets root's password. If the future fails, the change may still have been made. */
    public Future<?> setPassword(String password) {
        var result = new CompletableFuture<AccountsResponse>();
        StreamObserver<AccountsResponse> observer =
                Observers.of(
                        done -> {
                            auditReset();
                            result.complete(done);
                        },
                        result::completeExceptionally);
        var request = ResetRootRequest.newBuilder().setPassword(password).build();
        loop.execute(
                () ->
                        otherLeader
                                .get()
                                .ifPresentOrElse(
                                        leader ->
                                                AuthGrpc.newStub(leader)
                                                        .withDeadlineAfter(
                                                                RESET_SECONDS_MAX, TimeUnit.SECONDS)
                                                        .resetRoot(request, observer),
                                        () -> changes.resetRoot(Permit.NODE, password, observer)));
        return result;
    }

    private void auditReset() {
        access.audit()
                .ifPresent(
                        log ->
                                log.file()
                                        .add(
                                                new AuditLine()
                                                        .text("call", "--reset-root")
                                                        .text("outcome", "OK")));
    }
}
