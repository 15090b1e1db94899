package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Status;
import io.quorate.call.EtcdError;
import io.quorate.core.access.AccountEditor;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.User;
import io.quorate.etcd.Etcd;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.AuthStatusRequest;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Serves etcd's calls that enable or disable authentication, report its status, or sign a user in.
 * Runs on the event loop.
 *
 * <p>etcd lets anybody set up users while authentication is off, but Quorate can store users only
 * while authentication is on. To imitate etcd, the first call that sets up a user or role turns
 * Quorate's authentication on in "open mode". In open mode, anonymous callers have the root role,
 * and etcd clients are told that authentication is off.
 */
final class AuthSwitch {

    private static final Status NOT_FIRST_USER =
            Status.PERMISSION_DENIED.withDescription(
                    "users are off: begin to add them from loopback, or with the certificate of"
                            + " root");

    private AuthSwitch() {}

    static Accounts accounts(EtcdCall call) {
        return call.node().first().state.accounts();
    }

    static boolean isOpen(EtcdCall call) {
        return accounts(call).isOpen();
    }

    /**
     * Prepares for a change to a user or role, which Quorate allows only while authentication is
     * on. If authentication is off, turns it on in "open mode", where anonymous callers have the
     * root role. The future completes when the caller can attempt the change.
     *
     * @param canSucceed tests whether the caller's change could succeed. If not, this method leaves
     *     authentication as it is
     */
    static CompletableFuture<Void> prepare(EtcdCall call, Predicate<Accounts> canSucceed) {
        return call.waits().caughtUp().thenCompose(_ -> open(call, canSucceed));
    }

    private static CompletableFuture<Void> open(EtcdCall call, Predicate<Accounts> canSucceed) {
        if (accounts(call).isEnabled() || !canSucceed.test(accounts(call)))
            return completedFuture(null);
        var request = EnableAuthRequest.newBuilder().setOpen(true).build();
        var opened =
                EtcdErrors.replace(
                        call.ask(AuthGrpc.getEnableMethod(), request),
                        ErrorReason.PERMISSION_DENIED,
                        NOT_FIRST_USER);
        return EtcdErrors.recover(opened, ErrorReason.ACCOUNT_EXISTS, () -> null)
                .thenCompose(_ -> call.waits().caughtUp());
    }

    static CompletableFuture<Etcd.AuthenticateResponse> authenticate(
            EtcdCall call, Etcd.AuthenticateRequest request) {
        var signIn =
                SignInRequest.newBuilder()
                        .setUser(request.getName())
                        .setPassword(request.getPassword())
                        .setSliding(true)
                        .build();
        var response = Etcd.AuthenticateResponse.newBuilder();
        CompletableFuture<Void> current =
                isOpen(call) ? call.waits().caughtUp() : completedFuture(null);
        return current.thenCompose(
                        _ -> {
                            if (isOpen(call)) throw EtcdError.AUTH_OFF.exception();
                            return call.ask(AuthGrpc.getSignInMethod(), signIn);
                        })
                .thenApply(SignInResponse::getToken)
                .thenApply(token -> response.setHeader(call.header()).setToken(token).build());
    }

    static CompletableFuture<Etcd.AuthStatusResponse> status(EtcdCall call) {
        var response = Etcd.AuthStatusResponse.newBuilder();
        return call.ask(AuthGrpc.getStatusMethod(), AuthStatusRequest.getDefaultInstance())
                .thenApply(status -> status.getEnabled() && !isOpen(call))
                .thenApply(isOn -> response.setHeader(call.header()).setEnabled(isOn).build());
    }

    /**
     * Serves etcd's AuthEnable by revoking all roles of the user "anonymous". Callers who have not
     * signed in act as that user, so from then on callers must sign in.
     */
    static CompletableFuture<Etcd.HeaderResponse> enable(EtcdCall call) {
        return call.waits()
                .caughtUp()
                .thenCompose(_ -> {
                    boolean isOff = isOpen(call) || !accounts(call).isEnabled();
                    if (isOff && !canRootSignIn(call)) throw EtcdError.NO_ROOT.exception();
                    if (isOpen(call) && !accounts(call).hasRoleRoot(User.ROOT))
                        throw EtcdError.ROOT_LACKS_ROLE.exception();
                    return prepare(call, _ -> true);
                })
                .thenCompose(_ -> EtcdAuth.user(call, User.ANONYMOUS))
                .thenCompose(anonymous -> revokeAll(call, anonymous.getRolesList()));
    }

    /**
     * Whether the user root could sign in once authentication is on. True if root exists and has a
     * password. Also true if root exists and the caller has presented a client certificate, because
     * such a caller can presumably get a certificate for root too.
     */
    private static boolean canRootSignIn(EtcdCall call) {
        return accounts(call)
                .named(User.ROOT)
                .filter(root -> root.hasPassword() || call.hasCertificate())
                .isPresent();
    }

    /**
     * Revokes the anonymous user's roles. The root role is revoked last, because the caller may be
     * the anonymous user, who needs that role to revoke the others.
     */
    private static CompletableFuture<Etcd.HeaderResponse> revokeAll(
            EtcdCall call, List<String> roles) {
        var revoked = completedFuture(call.acknowledge());
        var rootLast = Comparator.<String, Boolean>comparing(AccountEditor.ROOT_ROLE::equals);
        for (String role : roles.stream().sorted(rootLast).toList())
            revoked = revoked.thenCompose(_ -> EtcdAuth.revokeRole(call, User.ANONYMOUS, role));
        return revoked;
    }

    static CompletableFuture<Etcd.HeaderResponse> disable(EtcdCall call) {
        var disabled =
                call.ask(AuthGrpc.getDisableMethod(), DisableAuthRequest.getDefaultInstance())
                        .thenCompose(done -> call.acknowledge(done.getHeader()));
        return EtcdErrors.recover(disabled, ErrorReason.USERS_OFF, call::acknowledge);
    }
}
