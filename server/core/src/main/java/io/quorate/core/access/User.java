package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A user.
 *
 * @param generation grows when a credential is revoked, which invalidates tokens and closes open
 *     streams
 * @param passwordHash includes the name of its algorithm; empty or {@link #NO_PASSWORD} if there is
 *     no password
 * @param apiKeys each key as {@link StoredKey} encodes it, by the key's name
 * @param home the number of the keyspace that the user owns, and that its calls mean if they name
 *     none; {@link #NO_HOME} if there is none
 */
public record User(
        long number,
        String name,
        long generation,
        String passwordHash,
        SortedMap<String, Bytes> apiKeys,
        SortedSet<String> roles,
        int home) {

    public static final int NO_HOME = 0;

    public static final String ROOT = "root";
    public static final String ANONYMOUS = "anonymous";

    /**
     * A hash that no password matches. It tells a root that an etcd client has added without a
     * password from the root that only came with the first user, whose hash is empty.
     */
    public static final String NO_PASSWORD = "!";

    private static final String EXTERNAL_PREFIX = "oidc:";

    static User named(long number, String name) {
        return new User(number, name, 0, "", new TreeMap<>(), new TreeSet<>(), NO_HOME);
    }

    /** An external user, as its token describes it. No other user's name has a colon. */
    static User external(Caller caller) {
        return named(caller.user(), EXTERNAL_PREFIX + caller.name())
                .withRoles(roles -> roles.addAll(caller.roles()));
    }

    /** This user as a caller that has just authenticated. */
    public Caller caller() {
        return Caller.isExternal(number)
                ? Caller.external(
                        number, name.substring(EXTERNAL_PREFIX.length()), List.copyOf(roles))
                : new Caller(number, generation);
    }

    User signedOut() {
        return new User(number, name, generation + 1, passwordHash, apiKeys, roles, home);
    }

    User withPassword(String hash) {
        return new User(number, name, generation, hash, apiKeys, roles, home);
    }

    User withKeys(Consumer<SortedMap<String, Bytes>> change) {
        var changed = new TreeMap<>(apiKeys);
        change.accept(changed);
        return new User(number, name, generation, passwordHash, changed, roles, home);
    }

    User withRoles(Consumer<SortedSet<String>> change) {
        var changed = new TreeSet<>(roles);
        change.accept(changed);
        return new User(number, name, generation, passwordHash, apiKeys, changed, home);
    }

    User withHome(int keyspace) {
        return new User(number, name, generation, passwordHash, apiKeys, roles, keyspace);
    }

    public boolean hasPassword() {
        return !passwordHash.isEmpty() && !passwordHash.equals(NO_PASSWORD);
    }

    public boolean hasHome() {
        return home != NO_HOME;
    }

    User withoutSecrets() {
        return withPassword("").withKeys(SortedMap::clear);
    }

    @Override
    public String toString() {
        return name;
    }
}
