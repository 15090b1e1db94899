package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Applies one change to a copy of the accounts. All replicas must get the same result when they
 * apply the log, so these rules and limits must never change.
 */
public final class AccountEditor {

    /** The built-in role that has the root permission. */
    public static final String ROOT_ROLE = "root";

    /** The role that the anonymous user gets when authentication is enabled. */
    public static final String UNRESTRICTED_ROLE = "unrestricted";

    /** The size limit of all encoded users and roles. One log entry copies them to each group. */
    public static final int BYTES_MAX = 512 << 10;

    /** Roles and grants are limited because authorization checks every grant of a user. */
    public static final int ROLES_PER_USER_MAX = 16;

    public static final int GRANTS_PER_ROLE_MAX = 128;

    /**
     * The most token signing keys that are kept. A member adds at most one key each time it starts.
     * Tokens expire after an hour, so a member's keys from before its restart are soon useless.
     */
    static final int SIGNING_KEYS_MAX = 128;

    private static final Optional<AccountRefusal> DONE = Optional.empty();

    private final Accounts before;
    private final IntPredicate isLiveKeyspace;
    private final SortedMap<Long, User> users;
    private final SortedMap<String, List<Grant>> roles;
    private final SortedSet<String> revokedCertificates;
    private final List<Bytes> signingKeys;
    private boolean isEnabled;
    private long lastUser;
    private boolean mayRemoveRoot;

    /** Copies the accounts for editing, and drops the grants on deleted keyspaces. */
    public AccountEditor(Accounts before, IntPredicate isLiveKeyspace) {
        this.before = before;
        this.isLiveKeyspace = isLiveKeyspace;
        this.users = new TreeMap<>(before.users());
        this.roles = before.rolesIn(isLiveKeyspace);
        this.revokedCertificates = new TreeSet<>(before.revokedCertificates());
        this.signingKeys = new ArrayList<>(before.signingKeys());
        this.isEnabled = before.isEnabled();
        this.lastUser = before.lastUser();
    }

    /**
     * Allows deleting the user "root", or revoking its role, but only if the user "anonymous" has
     * the role "root". In that state, etcd clients see authentication as disabled.
     */
    public void allowRemovalOfRoot() {
        mayRemoveRoot = before.hasRoleRoot(User.ANONYMOUS);
    }

    /** The accounts after a change that was not refused. */
    public Accounts result(long version) {
        return new Accounts(
                version, isEnabled, lastUser, users, roles, revokedCertificates, signingKeys);
    }

    /** Applies the change, or returns why it is refused. */
    public Optional<AccountRefusal> apply(AccountChange change) {
        if (!isEnabled && !change.enables()) return Optional.of(AccountRefusal.USERS_OFF);
        return edit(change).or(() -> alwaysFits(change) ? DONE : whyTooLarge());
    }

    /**
     * Whether a change is exempt from the size limit on users and roles. Enabling authentication,
     * signing out and adding a signing key must always be possible. Exempting them is safe, because
     * together they can add only a bounded number of bytes.
     */
    private static boolean alwaysFits(AccountChange change) {
        return change.enables()
                || change instanceof AccountChange.SignOut
                || change instanceof AccountChange.AddSigningKey;
    }

    private Optional<AccountRefusal> whyTooLarge() {
        int bytes = AccountCodec.encode(result(before.version())).size();
        return bytes > BYTES_MAX && bytes > AccountCodec.encode(before).size()
                ? invalid("users and roles would take more than " + BYTES_MAX + " bytes")
                : DONE;
    }

    private Optional<AccountRefusal> edit(AccountChange change) {
        return switch (change) {
            case AccountChange.Enable(String hash) -> enable(hash, UNRESTRICTED_ROLE);
            case AccountChange.EnableOpenly() -> enable("", ROOT_ROLE);
            case AccountChange.Disable() ->
                    before.hasHomes()
                            ? invalid(
                                    "users have homes, and their calls would go to"
                                            + " the default keyspace: first delete them, or"
                                            + " take their homes away")
                            : done(() -> isEnabled = false);
            case AccountChange.SetHome(String name, int keyspace) ->
                    keyspace == User.NO_HOME
                            ? withUser(name, user -> moveHome(user, keyspace))
                            : setHome(name, keyspace);
            case AccountChange.AddUser add -> addUser(add);
            case AccountChange.DeleteUser(String name) ->
                    (name.equals(User.ROOT) && !mayRemoveRoot) || name.equals(User.ANONYMOUS)
                            ? invalid("the user '" + name + "' cannot be deleted")
                            : withUser(name, user -> done(() -> users.remove(user.number())));
            case AccountChange.SetPassword(String name, String hash) ->
                    withCredentials(name, user -> put(user.withPassword(hash).signedOut()));
            case AccountChange.SignOut(String name) ->
                    withCredentials(name, user -> put(user.signedOut()));
            case AccountChange.GrantRole(String name, String role) ->
                    withUser(name, user -> grantRoles(user, List.of(role)));
            case AccountChange.RevokeRole(String name, String role) ->
                    withUser(name, user -> revokeRole(user, role));
            case AccountChange.AddKey add -> withCredentials(add.user(), user -> addKey(user, add));
            case AccountChange.DeleteKey(String name, String key) ->
                    withUser(name, user -> deleteKey(user, key));
            case AccountChange.RevokeCertificate(String fingerprint) ->
                    done(() -> revokedCertificates.add(fingerprint));
            case AccountChange.AddRole(String role) ->
                    roles.containsKey(role)
                            ? exists("role '" + role + "'")
                            : done(() -> roles.put(role, List.of()));
            case AccountChange.DeleteRole(String role) ->
                    withRole(role, _ -> done(() -> deleteRole(role)));
            case AccountChange.AddGrants(String role, List<Grant> grants) ->
                    withRole(role, held -> addGrants(role, held, grants));
            case AccountChange.RemoveGrants(String role, List<Grant> grants) ->
                    withRole(role, held -> removeGrants(role, held, grants));
            case AccountChange.AddSigningKey(Bytes key) -> done(() -> addSigningKey(key));
        };
    }

    private Optional<AccountRefusal> enable(String rootPasswordHash, String roleOfAnonymous) {
        if (isEnabled) return Optional.of(AccountRefusal.USERS_ON);
        isEnabled = true;
        roles.put(ROOT_ROLE, List.of(Grant.of(Right.ROOT)));
        // The unrestricted role has every right but BACKUP and ROOT.
        Set<Right> unrestricted = EnumSet.range(Right.READ, Right.OPERATE);
        roles.put(UNRESTRICTED_ROLE, unrestricted.stream().map(Grant::of).toList());
        User anonymous =
                before.named(User.ANONYMOUS)
                        .orElse(User.named(Caller.ANONYMOUS.user(), User.ANONYMOUS));
        // While an etcd client is setting up users, the anonymous user has the root role. If that
        // setup was never finished, the role is still there, so remove it.
        anonymous = anonymous.withRoles(its -> its.remove(ROOT_ROLE));
        users.put(anonymous.number(), anonymous.withRoles(its -> its.add(roleOfAnonymous)));
        User root = before.named(User.ROOT).orElseGet(() -> User.named(++lastUser, User.ROOT));
        if (!rootPasswordHash.isEmpty()) root = root.withPassword(rootPasswordHash).signedOut();
        return put(root.withRoles(its -> its.add(ROOT_ROLE)));
    }

    private Optional<AccountRefusal> addUser(AccountChange.AddUser add) {
        if (before.named(add.user()).isPresent()) return exists("user '" + add.user() + "'");
        return grantRoles(
                User.named(++lastUser, add.user()).withPassword(add.passwordHash()), add.roles());
    }

    private Optional<AccountRefusal> setHome(String name, int keyspace) {
        if (name.equals(User.ROOT) || name.equals(User.ANONYMOUS))
            return invalid("the user '" + name + "' cannot have a home");
        if (!isLiveKeyspace.test(keyspace)) return missing("the keyspace");
        if (before.authorize(Caller.ANONYMOUS, user -> user.sees(keyspace)) == Access.ALLOWED)
            return invalid(
                    "anonymous has rights in the keyspace, so everybody could use it:"
                            + " take them away first, as with"
                            + " 'kvctl user revoke-role anonymous unrestricted'");
        return moveHome(before.named(name).orElseGet(() -> User.named(++lastUser, name)), keyspace);
    }

    /** Signs the user out, so that none of its open streams goes on in another keyspace. */
    private Optional<AccountRefusal> moveHome(User user, int keyspace) {
        return user.home() == keyspace ? DONE : put(user.withHome(keyspace).signedOut());
    }

    private Optional<AccountRefusal> grantRoles(User user, List<String> granted) {
        for (String role : granted) {
            if (!roles.containsKey(role)) return missing("role '" + role + "'");
        }
        User changed = user.withRoles(its -> its.addAll(granted));
        return changed.roles().size() > ROLES_PER_USER_MAX
                ? invalid("a user has at most " + ROLES_PER_USER_MAX + " roles")
                : put(changed);
    }

    private Optional<AccountRefusal> revokeRole(User user, String role) {
        if (user.name().equals(User.ROOT) && role.equals(ROOT_ROLE) && !mayRemoveRoot)
            return invalid("the user 'root' cannot lose the role 'root'");
        if (user.name().equals(User.ANONYMOUS)
                && role.equals(ROOT_ROLE)
                && !before.hasRoleRoot(User.ROOT))
            return invalid("first add the user 'root', and give it the role 'root'");
        if (user.roles().contains(role)) return put(user.withRoles(its -> its.remove(role)));
        return notFound("user '" + user.name() + "' does not have the role '" + role + "'");
    }

    private Optional<AccountRefusal> addKey(User user, AccountChange.AddKey add) {
        return user.apiKeys().containsKey(add.key())
                ? exists(keyName(user, add.key()))
                : put(user.withKeys(its -> its.put(add.key(), add.stored())));
    }

    private Optional<AccountRefusal> deleteKey(User user, String key) {
        return user.apiKeys().containsKey(key)
                ? put(user.withKeys(its -> its.remove(key)).signedOut())
                : missing(keyName(user, key));
    }

    private static String keyName(User user, String key) {
        return "API key '" + key + "' of user '" + user.name() + "'";
    }

    private void deleteRole(String role) {
        roles.remove(role);
        users.replaceAll((_, user) -> user.withRoles(its -> its.remove(role)));
    }

    private Optional<AccountRefusal> addGrants(String role, List<Grant> held, List<Grant> added) {
        if (!added.stream().allMatch(grant -> grant.isInAny(isLiveKeyspace)))
            return missing("the keyspace");
        List<Grant> all = Stream.concat(held.stream(), added.stream()).distinct().toList();
        return all.size() > GRANTS_PER_ROLE_MAX
                ? invalid("a role has at most " + GRANTS_PER_ROLE_MAX + " grants")
                : done(() -> roles.put(role, all));
    }

    private Optional<AccountRefusal> removeGrants(
            String role, List<Grant> held, List<Grant> removed) {
        List<Grant> left = held.stream().filter(grant -> !removed.contains(grant)).toList();
        if (held.containsAll(removed)) return done(() -> roles.put(role, left));
        return notFound(
                "role '" + role + "' has no such grant: name it exactly as 'kvctl role list' does");
    }

    private void addSigningKey(Bytes key) {
        if (!signingKeys.contains(key)) signingKeys.add(key);
        if (signingKeys.size() > SIGNING_KEYS_MAX) signingKeys.removeFirst();
    }

    private Optional<AccountRefusal> withUser(
            String name, Function<User, Optional<AccountRefusal>> change) {
        return before.named(name).map(change).orElseGet(() -> missing("user '" + name + "'"));
    }

    private Optional<AccountRefusal> withCredentials(
            String name, Function<User, Optional<AccountRefusal>> change) {
        return name.equals(User.ANONYMOUS)
                ? invalid("the user 'anonymous' has no credentials")
                : withUser(name, change);
    }

    private Optional<AccountRefusal> withRole(
            String role, Function<List<Grant>, Optional<AccountRefusal>> change) {
        if (role.equals(ROOT_ROLE)) return invalid("the role 'root' cannot be changed");
        return roles.containsKey(role)
                ? change.apply(roles.get(role))
                : missing("role '" + role + "'");
    }

    private Optional<AccountRefusal> put(User user) {
        return done(() -> users.put(user.number(), user));
    }

    private static Optional<AccountRefusal> done(Runnable edit) {
        edit.run();
        return DONE;
    }

    private static Optional<AccountRefusal> missing(String what) {
        return notFound(what + " does not exist");
    }

    private static Optional<AccountRefusal> notFound(String why) {
        return Optional.of(new AccountRefusal(AccountRefusal.Kind.NOT_FOUND, why));
    }

    private static Optional<AccountRefusal> exists(String what) {
        return Optional.of(
                new AccountRefusal(AccountRefusal.Kind.EXISTS, what + " already exists"));
    }

    private static Optional<AccountRefusal> invalid(String why) {
        return Optional.of(new AccountRefusal(AccountRefusal.Kind.INVALID, why));
    }
}
