package io.quorate.client;

import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.ListUsersResponse;
import io.quorate.v1.RevokeCertificateRequest;
import io.quorate.v1.SetHomeRequest;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Manages users. This needs {@link Right#ROOT}, except to sign oneself out, and to change the
 * password with which the client has signed in. The name of a user or API key is 1 to 64 ASCII
 * letters, digits, '.', '_', '-' and '@', and begins with a letter or a digit. Each method throws a
 * {@link KvException} if the operation failed or its outcome is unknown. Thread-safe. Made by
 * {@link KvClient#users}.
 */
public final class Users {

    /** One user. {@code keyNames} are the names of its API keys. */
    public record User(
            String name, List<String> roles, boolean hasPassword, List<String> keyNames) {}

    /** All users, ascending by name, and the fingerprints of revoked client certificates. */
    public record Listing(Header header, List<User> users, List<String> revokedCertificates)
            implements CallResult {}

    /**
     * All users, with more about each, by its name.
     *
     * @param homes the home keyspaces. A deleted one is the empty text
     * @param keyExpiries when API keys expire, by their names
     */
    public record Details(
            Listing listing,
            Map<String, String> homes,
            Map<String, Map<String, Instant>> keyExpiries)
            implements CallResult {
        @Override
        public Header header() {
            return listing.header();
        }
    }

    /** A new API key, for {@link Credentials#apiKey}. The cluster never shows the secret again. */
    public record NewKey(AccountsResult change, String secret) implements CallResult {

        @Override
        public Header header() {
            return change.header();
        }

        @Override
        public String toString() {
            return "NewKey[change=" + change + "]";
        }
    }

    private final AccountsCalls calls;

    Users(KvClient client) {
        this.calls = new AccountsCalls(client);
    }

    /**
     * Adds a user. Fails with {@code ACCOUNT_EXISTS} if the name is taken. The password is empty
     * for a user that has only API keys or certificates.
     */
    public AccountsResult add(String name, String password, List<String> roles) {
        var request = AddUserRequest.newBuilder().setName(name).setPassword(password);
        return calls.change(UsersGrpc.getAddMethod(), request.addAllRoles(roles).build());
    }

    /** Deletes a user with its API keys, and ends its tokens and streams. */
    public AccountsResult delete(String name) {
        return calls.change(UsersGrpc.getDeleteMethod(), user(name));
    }

    /** Lists all users. */
    public Listing list() {
        return calls.read(
                UsersGrpc.getListMethod(), ListUsersRequest.getDefaultInstance(), Users::listing);
    }

    private static Listing listing(ListUsersResponse response) {
        return new Listing(
                Wire.header(response.getHeader()),
                response.getUsersList().stream().map(Users::user).toList(),
                List.copyOf(response.getRevokedCertificatesList()));
    }

    /**
     * Replaces a password. Clients that have the old one, perhaps this one too, stop working.
     *
     * @param password empty to remove it
     */
    public AccountsResult setPassword(String name, String password) {
        var request = SetPasswordRequest.newBuilder().setName(name).setPassword(password);
        return calls.change(UsersGrpc.getSetPasswordMethod(), request.build());
    }

    /** Ends a user's tokens and streams. Clients that have the password sign in again. */
    public AccountsResult signOut(String name) {
        return calls.change(UsersGrpc.getSignOutMethod(), user(name));
    }

    /** Gives a user a role. */
    public AccountsResult grantRole(String name, String role) {
        return calls.change(UsersGrpc.getGrantRoleMethod(), role(name, role));
    }

    /** Takes a role from a user. */
    public AccountsResult revokeRole(String name, String role) {
        return calls.change(UsersGrpc.getRevokeRoleMethod(), role(name, role));
    }

    /**
     * Makes a consensus keyspace a user's home, and adds the user if it is missing. The user may
     * then use all its keys and compact its group, and etcd's clients see it as a whole etcd. A
     * change ends the user's tokens and streams. Fails with {@code INVALID} while anonymous has a
     * right in the keyspace.
     *
     * @param keyspace empty to take the home away
     */
    public AccountsResult setHome(String name, String keyspace) {
        var request = SetHomeRequest.newBuilder().setName(name).setKeyspace(keyspace);
        return calls.change(UsersGrpc.getSetHomeMethod(), request.build());
    }

    /** Like {@link #list}, with the users' homes and the expiries of their keys. */
    public Details details() {
        return calls.read(
                UsersGrpc.getListMethod(), ListUsersRequest.getDefaultInstance(), Users::details);
    }

    private static Details details(ListUsersResponse response) {
        var homes = new TreeMap<String, String>();
        var expiries = new TreeMap<String, Map<String, Instant>>();
        for (UserDescription user : response.getUsersList()) {
            if (user.hasHome()) homes.put(user.getName(), user.getHome());
            var ofUser = new TreeMap<String, Instant>();
            user.getKeyExpiresMsMap()
                    .forEach((key, ms) -> ofUser.put(key, Instant.ofEpochMilli(ms)));
            if (!ofUser.isEmpty())
                expiries.put(user.getName(), Collections.unmodifiableMap(ofUser));
        }
        return new Details(
                listing(response),
                Collections.unmodifiableMap(homes),
                Collections.unmodifiableMap(expiries));
    }

    /**
     * Makes an API key for a user. If the outcome is unknown, the key may exist and its secret is
     * lost: delete the key, and make it again.
     *
     * @param keyName unique among the user's keys
     */
    public NewKey createKey(String name, String keyName) {
        return calls.change(
                UsersGrpc.getCreateKeyMethod(),
                key(name, keyName),
                response -> new NewKey(AccountsCalls.result(response), response.getApiKey()));
    }

    /**
     * Makes an API key that expires. An expired key stays in the list until it is deleted.
     *
     * @param lifetime 1 ms to 100 years
     */
    public NewKey createKey(String name, String keyName, Duration lifetime) {
        if (lifetime.toMillis() < 1)
            throw new IllegalArgumentException("a key's lifetime is at least 1 ms");
        var request = key(name, keyName).toBuilder().setTtlMs(lifetime.toMillis()).build();
        NewKey key =
                calls.change(
                        UsersGrpc.getCreateKeyMethod(),
                        request,
                        response ->
                                new NewKey(
                                        AccountsCalls.result(response),
                                        response.getApiKeyExpiresMs() == 0
                                                ? ""
                                                : response.getApiKey()));
        if (!key.secret().isEmpty()) return key;
        throw KvException.invalid(
                "the leader is too old for keys that expire. It has made the key '"
                        + keyName
                        + "', whose secret is dropped: delete it");
    }

    /** Deletes an API key. Also invalidates the user's auth tokens and ends the user's streams. */
    public AccountsResult deleteKey(String name, String keyName) {
        return calls.change(UsersGrpc.getDeleteKeyMethod(), key(name, keyName));
    }

    /**
     * Makes the members refuse a client certificate. The fingerprint is the SHA-256 of the
     * certificate in DER, as 64 lower-case hexadecimal digits.
     */
    public AccountsResult revokeCertificate(String fingerprint) {
        var request = RevokeCertificateRequest.newBuilder().setFingerprint(fingerprint);
        return calls.change(UsersGrpc.getRevokeCertificateMethod(), request.build());
    }

    private static UserRequest user(String name) {
        return UserRequest.newBuilder().setName(name).build();
    }

    private static User user(UserDescription user) {
        return new User(
                user.getName(),
                List.copyOf(user.getRolesList()),
                user.getHasPassword(),
                List.copyOf(user.getKeyNamesList()));
    }

    private static UserRoleRequest role(String name, String role) {
        return UserRoleRequest.newBuilder().setName(name).setRole(role).build();
    }

    private static ApiKeyRequest key(String name, String keyName) {
        return ApiKeyRequest.newBuilder().setName(name).setKeyName(keyName).build();
    }
}
