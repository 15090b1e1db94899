package io.quorate.api.users;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.auth.RightsSync;
import io.quorate.auth.audit.AuditLine;
import io.quorate.call.AccessErrors;
import io.quorate.call.Observers;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.User;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.ResetRootRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Lets this member's operator inspect and reset the root user. Any thread may use it. */
public record RootAccount(AccountChanges changes) {

    /**
     * The timeout for resetting root's password. It is long because the leader may have many other
     * passwords to hash first.
     */
    private static final long RESET_SECONDS_MAX = 20;

    /**
     * Fetches the root user's credential generation, a counter that rises each time root's
     * credentials are revoked. The result is empty while authentication is off. The future fails if
     * there is no leader.
     */
    public Future<Optional<Long>> generation() {
        var result = new CompletableFuture<Optional<Long>>();
        RightsSync.Listener complete =
                isCurrent -> {
                    Accounts accounts = changes.access().rights().first();
                    Optional<User> root =
                            accounts.named(User.ROOT).filter(_ -> accounts.isEnabled());
                    if (isCurrent) result.complete(root.map(User::generation));
                    else result.completeExceptionally(AccessErrors.notConfirmed());
                };
        changes.loop().execute(() -> changes.access().sync().catchUp(complete));
        return result;
    }

    /** Sets root's password. If the future fails, the change may still have been made. */
    public Future<?> setPassword(String password) {
        var result = new CompletableFuture<AccountsResponse>();
        Consumer<AccountsResponse> succeed =
                done -> {
                    var line = new AuditLine().text("call", "--reset-root").text("outcome", "OK");
                    changes.access().audit().ifPresent(log -> log.file().add(line));
                    result.complete(done);
                };
        var observer = Observers.of(succeed, result::completeExceptionally);
        changes.loop().execute(() -> reset(password, observer));
        return result;
    }

    private void reset(String password, StreamObserver<AccountsResponse> observer) {
        var request = ResetRootRequest.newBuilder().setPassword(password).build();
        changes.atLeader(
                RESET_SECONDS_MAX,
                leader -> leader.resetRoot(request, observer),
                () -> changes.setPassword(Permit.NODE, User.ROOT, password, observer));
    }
}
