package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.List;

/** A change of users or roles. An empty password hash means that no password is given. */
public sealed interface AccountChange {

    /**
     * Enables authentication, and creates the users root and anonymous if they are missing.
     * Anonymous may do everything except administer users and take backups, so existing
     * applications keep working. If the hash is empty, root keeps its password.
     */
    record Enable(String rootPasswordHash) implements AccountChange {}

    /** Enables authentication. Anonymous callers get the root role, so they can set up users. */
    record EnableOpenly() implements AccountChange {}

    /** Disables authentication, but keeps the users and roles. */
    record Disable() implements AccountChange {}

    record AddUser(String user, String passwordHash, List<String> roles) implements AccountChange {}

    record DeleteUser(String user) implements AccountChange {}

    record SetPassword(String user, String passwordHash) implements AccountChange {}

    record SignOut(String user) implements AccountChange {}

    record GrantRole(String user, String role) implements AccountChange {}

    record RevokeRole(String user, String role) implements AccountChange {}

    /** Sets or clears a user's home. Setting one adds the user if it is missing. */
    record SetHome(String user, int keyspace) implements AccountChange {}

    /** Adds an API key, as {@link StoredKey} encodes it. */
    record AddKey(String user, String key, Bytes stored) implements AccountChange {}

    record DeleteKey(String user, String key) implements AccountChange {}

    record RevokeCertificate(String fingerprint) implements AccountChange {}

    record AddRole(String role) implements AccountChange {}

    record DeleteRole(String role) implements AccountChange {}

    record AddGrants(String role, List<Grant> grants) implements AccountChange {}

    record RemoveGrants(String role, List<Grant> grants) implements AccountChange {}

    /** Stores the public key that verifies a member's tokens. Creates no new revision. */
    record AddSigningKey(Bytes publicKey) implements AccountChange {}

    /**
     * Whether this change enables authentication. While authentication is off, all other changes
     * are refused.
     */
    default boolean enables() {
        return this instanceof Enable || this instanceof EnableOpenly;
    }
}
