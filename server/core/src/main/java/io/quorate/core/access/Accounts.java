package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * All users and roles; deeply immutable. Group 1 holds them. Each other group has a {@linkplain
 * #copyFor copy}, because it must not read group 1 while it applies its log.
 *
 * @param version the revision of group 1 that last changed users or roles
 * @param lastUser the highest user number ever assigned
 * @param users the users, by their numbers
 * @param roles the grants of each role, by the role's name
 * @param revokedCertificates the fingerprints of the revoked certificates
 * @param signingKeys the public keys that verify the auth tokens that members issue, oldest first
 */
public record Accounts(
        long version,
        boolean isEnabled,
        long lastUser,
        SortedMap<Long, User> users,
        SortedMap<String, List<Grant>> roles,
        SortedSet<String> revokedCertificates,
        List<Bytes> signingKeys) {

    /** The accounts of a cluster that never had users. */
    public static final Accounts NONE =
            new Accounts(0, false, 0, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), List.of());

    /** How many user ids a restore skips, to avoid reusing ids assigned after the backup. */
    private static final long RESTORE_JUMP = 1_000_000;

    /** Checks a caller for the required permissions. Allows all if authentication is off. */
    public Access authorize(Caller caller, Predicate<Privileges> required) {
        if (!isEnabled) return Access.ALLOWED;
        Optional<Privileges> privileges = privileges(caller);
        return privileges.isPresent()
                ? privileges.get().authorize(required)
                : Access.UNAUTHENTICATED;
    }

    /**
     * A caller's user; empty if it is deleted. An external user may name roles that are missing.
     */
    public Optional<User> user(Caller caller) {
        return caller.isExternal()
                ? Optional.of(User.external(caller))
                : Optional.ofNullable(users.get(caller.user()));
    }

    /** A caller's permissions; empty if its user is deleted or its credential is revoked. */
    public Optional<Privileges> privileges(Caller caller) {
        User user = user(caller).orElse(null);
        if (user == null || user.generation() != caller.generation()) return Optional.empty();
        List<List<Grant>> grants = new ArrayList<>(user.roles().size());
        for (String role : user.roles()) grants.add(roles.getOrDefault(role, List.of()));
        if (user.hasHome()) grants.add(Grant.ofOwner(user.home()));
        return Optional.of(new Privileges(user, grants));
    }

    /** Whether authentication is on, but anonymous callers have the root permission. */
    public boolean isOpen() {
        return isEnabled && owner(Caller.ANONYMOUS).isRoot();
    }

    /** The caller as an owner. This decides which leases and client sessions it owns and sees. */
    public Owner owner(Caller caller) {
        if (!isEnabled) return Owner.ANYONE;
        return Owner.of(caller, privileges(caller));
    }

    /** Whether any user has a home, by a linear scan. */
    public boolean hasHomes() {
        return users.values().stream().anyMatch(User::hasHome);
    }

    /** Finds a user by name, with a linear scan. */
    public Optional<User> named(String name) {
        return users.values().stream().filter(user -> user.name().equals(name)).findAny();
    }

    /** The newer of the two sets of accounts; this one if their versions are equal. */
    public Accounts orNewer(Accounts others) {
        return others.version > version ? others : this;
    }

    /**
     * The copy of these accounts that group 1 sends to another group. The copy has no secrets, and
     * only the grants that apply to the receiving group's keyspaces.
     */
    public Accounts copyFor(IntPredicate keyspaces) {
        var bare = new TreeMap<>(users);
        bare.replaceAll((_, user) -> user.withoutSecrets());
        return new Accounts(
                version, isEnabled, lastUser, bare, rolesIn(keyspaces), new TreeSet<>(), List.of());
    }

    /** The roles, with only the grants that apply to the given keyspaces. */
    public SortedMap<String, List<Grant>> rolesIn(IntPredicate keyspaces) {
        var kept = new TreeMap<>(roles);
        kept.replaceAll(
                (_, grants) -> grants.stream().filter(grant -> grant.isInAny(keyspaces)).toList());
        return kept;
    }

    /** These accounts with version 0, so that any other copy of them counts as newer. */
    public Accounts withoutVersion() {
        return new Accounts(0, isEnabled, lastUser, users, roles, revokedCertificates, signingKeys);
    }

    /** The accounts of a restored cluster, in which all earlier tokens are invalid. */
    public Accounts restored() {
        long last = lastUser + RESTORE_JUMP;
        return new Accounts(version, isEnabled, last, users, roles, revokedCertificates, List.of());
    }

    /** Omits the password hashes, because the text may be logged. */
    @Override
    public String toString() {
        return "accounts of revision " + version;
    }

    /** Whether a user exists and has the role root. */
    public boolean hasRoleRoot(String user) {
        return named(user).filter(its -> its.roles().contains(AccountEditor.ROOT_ROLE)).isPresent();
    }
}
