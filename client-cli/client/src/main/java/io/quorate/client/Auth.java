package io.quorate.client;

import io.quorate.v1.AuthGrpc;
import io.quorate.v1.AuthStatusRequest;
import io.quorate.v1.DisableAuthRequest;
import io.quorate.v1.EnableAuthRequest;

import java.util.List;

/**
 * Enables and disables authentication. Each method throws a {@link KvException} if the operation
 * failed or its outcome is unknown. Thread-safe. Made by {@link KvClient#auth}.
 */
public final class Auth {

    /**
     * Whether authentication is enabled, and who the caller is.
     *
     * @param user empty while authentication is disabled
     * @param roles the roles of that user
     */
    public record Status(Header header, boolean enabled, String user, List<String> roles)
            implements CallResult {}

    private final AccountsCalls calls;

    Auth(KvClient client) {
        this.calls = new AccountsCalls(client);
    }

    /**
     * Enables authentication, with the users {@code root} and {@code anonymous}. Calls without a
     * credential run as {@code anonymous}, who gets the role {@code unrestricted}. Call this over a
     * member's loopback interface, or with the certificate of {@code root}.
     *
     * @param rootPassword the new password of root; empty to leave the password unchanged. Without
     *     any password, root signs in with its certificate
     */
    public AccountsResult enable(String rootPassword) {
        var request = EnableAuthRequest.newBuilder().setRootPassword(rootPassword).build();
        AccountsResult enabled = calls.change(AuthGrpc.getEnableMethod(), request);
        calls.client().execute(calls.client().core.authenticator::forgetToken);
        return enabled;
    }

    /** Disables authentication, so that everybody may do everything. Users and roles are kept. */
    public AccountsResult disable() {
        return calls.change(AuthGrpc.getDisableMethod(), DisableAuthRequest.getDefaultInstance());
    }

    /** Asks whether authentication is enabled, and who this client's user is. */
    public Status status() {
        return calls.read(
                AuthGrpc.getStatusMethod(),
                AuthStatusRequest.getDefaultInstance(),
                response ->
                        new Status(
                                Wire.header(response.getHeader()),
                                response.getEnabled(),
                                response.getUser(),
                                List.copyOf(response.getRolesList())));
    }
}
