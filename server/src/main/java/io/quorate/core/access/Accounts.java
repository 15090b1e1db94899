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
 * All users and roles. Group 1 holds them, and each other group a {@linkplain #copyFor copy},
 * because its apply may not read group 1. Nothing changes an instance, or its collections.
 *
 * @param version the revision of group 1 that last changed users or roles
 * @param lastUser the highest number that a user has ever got
 * @param users by number
 * @param roles the grants of each role, by its name
 * @param revokedCertificates their fingerprints
 * @param signingKeys the public keys of the members' tokens, the oldest first
 */
public record Accounts(
        long version,
        boolean isEnabled,
        long lastUser,
        SortedMap<Long, User> users,
        SortedMap<String, List<Grant>> roles,
        SortedSet<String> revokedCertificates,
        List<Bytes> signingKeys) {

    /** Those of a cluster that never had users. */
    public static final Accounts NONE =
            new Accounts(0, false, 0, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), List.of());

    /**
     * A restored cluster skips so many numbers, which the old one may have given after the backup.
     */
    private static final long RESTORE_JUMP = 1_000_000;

    /** Decides whether a caller has what a request demands. While users are off, everybody has. */
    public Access judge(Caller caller, Predicate<Privileges> demands) {
        if (!isEnabled) return Access.ALLOWED;
        Optional<Privileges> privileges = privileges(caller);
        return privileges.isPresent() ? privileges.get().judge(demands) : Access.UNAUTHENTICATED;
    }

    /** Empty if the user is deleted, or its credential has ended. */
    public Optional<Privileges> privileges(Caller caller) {
        User user = users.get(caller.user());
        if (user == null || user.generation() != caller.generation()) return Optional.empty();
        List<List<Grant>> grants = new ArrayList<>(user.roles().size());
        for (String role : user.roles()) grants.add(roles.get(role));
        return Optional.of(new Privileges(user, grants));
    }

    /** Whether users are on, and yet everybody may do everything. */
    public boolean isOpen() {
        return isEnabled && judge(Caller.ANONYMOUS, its -> its.has(Right.ROOT)) == Access.ALLOWED;
    }

    /** For whom a caller makes and finds leases and clients. */
    public Owner owner(Caller caller) {
        if (!isEnabled) return Owner.ANYONE;
        return new Owner(
                caller.user(), judge(caller, its -> its.has(Right.ROOT)) == Access.ALLOWED);
    }

    /** Looks at every user. */
    public Optional<User> named(String name) {
        return users.values().stream().filter(user -> user.name().equals(name)).findAny();
    }

    /** These, unless the others are newer. */
    public Accounts orNewer(Accounts others) {
        return others.version > version ? others : this;
    }

    /** What a group with some keyspaces needs to judge: no secrets, and no grants for others. */
    public Accounts copyFor(IntPredicate keyspaces) {
        var bare = new TreeMap<>(users);
        bare.replaceAll((_, user) -> user.withoutSecrets());
        return new Accounts(
                version, isEnabled, lastUser, bare, rolesIn(keyspaces), new TreeSet<>(), List.of());
    }

    /** The roles without their grants for other keyspaces. */
    public SortedMap<String, List<Grant>> rolesIn(IntPredicate keyspaces) {
        var kept = new TreeMap<>(roles);
        kept.replaceAll(
                (_, grants) -> grants.stream().filter(grant -> grant.isInAny(keyspaces)).toList());
        return kept;
    }

    /** The same, as older than any others. */
    public Accounts withoutVersion() {
        return new Accounts(0, isEnabled, lastUser, users, roles, revokedCertificates, signingKeys);
    }

    /** Those of a restored cluster, in which no earlier token is good. */
    public Accounts restored() {
        return new Accounts(
                version,
                isEnabled,
                lastUser + RESTORE_JUMP,
                users,
                roles,
                revokedCertificates,
                List.of());
    }

    /** Names no hash, because it may reach a log. */
    @Override
    public String toString() {
        return "accounts of revision " + version;
    }

    /** Whether a user exists and has the role root. */
    public boolean hasRoleRoot(String user) {
        return named(user).filter(its -> its.roles().contains(AccountEditor.ROOT_ROLE)).isPresent();
    }
}
