package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.List;

/** A change of users or roles. A password's hash is empty where there is no password. */
public sealed interface AccountChange {

    /**
     * Turns users on. It makes root and anonymous if they are missing, and lets anonymous do all
     * but administer users and take backups, so that applications go on.
     *
     * @param rootPasswordHash if empty, root keeps what it has
     */
    record Enable(String rootPasswordHash) implements AccountChange {}

    /** Turns users on, and gives anonymous the role root, so that setting up needs no sign-in. */
    record EnableOpenly() implements AccountChange {}

    /** Turns users off, and keeps them. */
    record Disable() implements AccountChange {}

    record AddUser(String user, String passwordHash, List<String> roles) implements AccountChange {}

    record DeleteUser(String user) implements AccountChange {}

    record SetPassword(String user, String passwordHash) implements AccountChange {}

    record SignOut(String user) implements AccountChange {}

    record GrantRole(String user, String role) implements AccountChange {}

    record RevokeRole(String user, String role) implements AccountChange {}

    record AddKey(String user, String key, Bytes sha256) implements AccountChange {}

    record DeleteKey(String user, String key) implements AccountChange {}

    record RevokeCertificate(String fingerprint) implements AccountChange {}

    record AddRole(String role) implements AccountChange {}

    record DeleteRole(String role) implements AccountChange {}

    record AddGrants(String role, List<Grant> grants) implements AccountChange {}

    record RemoveGrants(String role, List<Grant> grants) implements AccountChange {}

    /** Stores the key that verifies one process's tokens. This makes no revision. */
    record AddSigningKey(Bytes publicKey) implements AccountChange {}

    /** Whether it turns users on. No other change is possible while they are off. */
    default boolean enables() {
        return this instanceof Enable || this instanceof EnableOpenly;
    }
}
