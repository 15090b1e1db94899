package io.quorate.api.users;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AccessControl;
import io.quorate.auth.Passwords;
import io.quorate.auth.Permit;
import io.quorate.auth.Secrets;
import io.quorate.auth.Tokens;
import io.quorate.call.AccessErrors;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.User;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.transport.Responses;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.AuthStatusRequest;
import io.quorate.v1.AuthStatusResponse;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.PublishKeyRequest;
import io.quorate.v1.ResetRootRequest;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Signs users in, and turns authentication on and off. Runs on the event loop. */
public final class AuthService implements AuthGrpc.AsyncService {

    /** What has to hold in the cluster before authentication is turned on. */
    public interface Precondition {
        /** Runs a task if the precondition holds, else fails the call. May throw a gRPC error. */
        void require(StreamObserver<?> call, Runnable then);
    }

    private final AccessControl access;
    private final AccountChanges changes;
    private final SigningKeyPublisher signingKey;
    private final Precondition canEnable;
    private final Supplier<ResponseHeader> header;

    /**
     * @param header supplies response headers from this node's replica of group 1, the group that
     *     stores the users. That replica can be stale
     */
    public AuthService(
            AccountChanges changes, Precondition canEnable, Supplier<ResponseHeader> header) {
        this.access = changes.access();
        this.changes = changes;
        this.signingKey = new SigningKeyPublisher(changes);
        this.canEnable = canEnable;
        this.header = header;
    }

    /**
     * Checks the user's password, and issues an auth token. This node first tries to bring its
     * replica of the user accounts up to date, so that the check sees recent password changes.
     */
    @Override
    public void signIn(SignInRequest request, StreamObserver<SignInResponse> call) {
        String address = Permit.ofCall().address();
        access.sync()
                .catchUp(isCurrent -> {
                    if (Responses.isCancelled(call)) return;
                    if (!isCurrent
                            && (!access.rights().first().isEnabled() || access.sync().isTooStale()))
                        Responses.fail(call, AccessErrors.notConfirmed());
                    else checkPassword(request, address, call);
                });
    }

    private void checkPassword(
            SignInRequest request, String address, StreamObserver<SignInResponse> call) {
        Accounts accounts = access.rights().first();
        String name = request.getUser();
        Consumer<StatusRuntimeException> refused = why -> Responses.fail(call, why);
        Consumer<User> accepted = user -> issue(user, expiry(request), call);
        Passwords passwords = access.passwords();
        Optional<User> named = accounts.named(name);
        if (!accounts.isEnabled()) refused.accept(AccessErrors.of(AccountRefusal.USERS_OFF));
        else if (isMalformed(request)) refused.accept(AccessErrors.wrongPassword());
        else passwords.check(named, name, request.getPassword(), address, refused, accepted);
    }

    private static boolean isMalformed(SignInRequest request) {
        // Limits validates whole commands. So to validate the user name, wrap the name in a
        // sign-out command, which is never run.
        var naming = new Command.ChangeAccounts(new AccountChange.SignOut(request.getUser()));
        return Secrets.whyInvalidPassword(request.getPassword()).isPresent()
                || Limits.whyInvalid(naming).isPresent();
    }

    private Tokens.Expiry expiry(SignInRequest request) {
        return request.getSliding()
                        && access.rights().clusterVersion() >= ClusterVersion.WITH_ETCD_USERS
                ? Tokens.Expiry.SLIDING
                : Tokens.Expiry.FIXED;
    }

    private void issue(User user, Tokens.Expiry expiry, StreamObserver<SignInResponse> call) {
        ResponseHeader now = header.get();
        var response =
                SignInResponse.newBuilder().setHeader(now).setTtlMs(Tokens.LIFETIME.toMillis());
        Consumer<String> respond =
                token ->
                        signingKey.publish(
                                () -> Responses.send(call, response.setToken(token).build()));
        Consumer<StatusRuntimeException> refused = why -> Responses.fail(call, why);
        access.tokens().issue(expiry, now.getEpoch(), user.caller(), refused, respond);
    }

    @Override
    public void status(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
        Optional<Caller> caller = Permit.ofCall().caller();
        access.sync().catchUp(_ -> Responses.send(call, status(caller)));
    }

    private AuthStatusResponse status(Optional<Caller> caller) {
        Accounts accounts = access.rights().first();
        var response = AuthStatusResponse.newBuilder().setHeader(header.get());
        caller.filter(_ -> accounts.isEnabled())
                .flatMap(accounts::user)
                .ifPresent(user -> response.setUser(user.name()).addAllRoles(user.roles()));
        return response.setEnabled(accounts.isEnabled()).build();
    }

    /**
     * Turns authentication on. The caller need not be signed in, because this request succeeds only
     * while authentication is off. The state machine enforces that condition.
     */
    @Override
    public void enable(EnableAuthRequest request, StreamObserver<AccountsResponse> call) {
        if (access.rights().first().isEnabled()) throw AccessErrors.of(AccountRefusal.USERS_ON);
        if (request.getOpen() && !request.getRootPassword().isEmpty())
            throw GrpcErrors.invalid("with open, set the password of root afterwards");
        canEnable.require(call, () -> submit(request, call));
    }

    private void submit(EnableAuthRequest request, StreamObserver<AccountsResponse> call) {
        if (request.getOpen()) changes.submit(Permit.NODE, new AccountChange.EnableOpenly(), call);
        else
            changes.submit(Permit.NODE, request.getRootPassword(), AccountChange.Enable::new, call);
    }

    @Override
    public void disable(DisableAuthRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(new AccountChange.Disable(), call);
    }

    @Override
    public void publishKey(PublishKeyRequest request, StreamObserver<AccountsResponse> call) {
        changes.submit(
                new AccountChange.AddSigningKey(Requests.bytes(request.getPublicKey())), call);
    }

    @Override
    public void resetRoot(ResetRootRequest request, StreamObserver<AccountsResponse> call) {
        changes.setPassword(Permit.ofCall(), User.ROOT, request.getPassword(), call);
    }
}
