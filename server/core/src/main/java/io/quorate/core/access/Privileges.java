package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The permissions of one user: the union of the grants of all its roles. */
public final class Privileges {

    /** Up to this many grants, a linear scan checks one key faster than an index does. */
    private static final int SCANNED_GRANTS_MAX = 16;

    /** How many {@link GrantedKeys} are cached: enough for read, write and lock in 2 keyspaces. */
    private static final int INDEXES_MAX = 6;

    private final User user;
    private final List<List<Grant>> roles;

    private final int grants;
    private final boolean needsLockRight;

    /** Cached grant indexes, newest first. The list is copy-on-write, so any thread may read it. */
    private List<GrantedKeys> indexes = List.of();

    private Optional<Privileges> byOldRule = Optional.empty();

    Privileges(User user, List<List<Grant>> roles) {
        this(user, roles, false);
    }

    private Privileges(User user, List<List<Grant>> roles, boolean needsLockRight) {
        this.needsLockRight = needsLockRight;
        int count = 0;
        for (List<Grant> role : roles) count += role.size();
        this.grants = count;
        this.user = user;
        this.roles = roles;
    }

    public User user() {
        return user;
    }

    /** The total number of grants in the user's roles. */
    public int grants() {
        return grants;
    }

    public Access authorize(Predicate<Privileges> required) {
        if (required.test(this)) return Access.ALLOWED;
        return user.caller().isAnonymous() ? Access.UNAUTHENTICATED : Access.DENIED;
    }

    /** Whether the user has this permission. A grant on any key range counts, however small. */
    public boolean has(Right right) {
        return hasGrant(grant -> grant.right().includes(right));
    }

    public boolean owns(int keyspace) {
        return ownsAny(id -> id == keyspace);
    }

    /**
     * Whether the user owns one of these keyspaces. A user with a home owns that, and each other
     * keyspace that its grants name and let it read and write whole.
     */
    public boolean ownsAny(IntPredicate keyspaces) {
        return user.hasHome()
                && hasGrant(grant ->
                        grant.right() == Right.WRITE
                                && grant.keyspace() != Grant.ALL_KEYSPACES
                                && keyspaces.test(grant.keyspace())
                                && covers(Right.READ, grant.keyspace(), Bytes.EMPTY, Bytes.EMPTY)
                                && covers(Right.WRITE, grant.keyspace(), Bytes.EMPTY, Bytes.EMPTY));
    }

    public boolean hasAnyRight() {
        return hasGrant(_ -> true);
    }

    /** Whether the user may learn that a keyspace exists, and where it lives. */
    public boolean sees(int keyspace) {
        return hasGrant(grant -> grant.right() != Right.LEASE && grant.isIn(keyspace));
    }

    /** Whether the user's home or a grant is this very keyspace, and not all of them. */
    public boolean names(int keyspace) {
        return hasGrant(grant -> grant.keyspace() == keyspace);
    }

    public boolean seesAny(IntPredicate keyspaces) {
        return hasGrant(grant -> grant.right() != Right.LEASE && grant.isInAny(keyspaces));
    }

    public boolean covers(Right right, int keyspace, Bytes key) {
        return grants <= SCANNED_GRANTS_MAX
                ? hasGrant(grant -> grant.covers(right, keyspace, key))
                : keys(right, keyspace).contain(key);
    }

    /**
     * Whether the user has a permission on all keys of a range. Adjacent grants are merged. For an
     * empty range, its start key is checked.
     */
    public boolean covers(Right right, int keyspace, Bytes start, Bytes endOrEmpty) {
        return keys(right, keyspace).contain(start, endOrEmpty);
    }

    private GrantedKeys keys(Right right, int keyspace) {
        List<GrantedKeys> known = indexes;
        for (GrantedKeys index : known) {
            if (index.isOf(right, keyspace)) return index;
        }
        var made = new GrantedKeys(right, keyspace, roles);
        indexes = Stream.concat(Stream.of(made), known.stream()).limit(INDEXES_MAX).toList();
        return made;
    }

    /**
     * Whether the user may use a lock or an election. As in etcd, permission to read and write all
     * of the lock's keys is enough.
     */
    public boolean coversLock(int keyspace, Bytes name) {
        if (covers(Right.LOCK, keyspace, name)) return true;
        Bytes start = followedBy(name, '/');
        Bytes end = followedBy(name, '/' + 1);
        return !needsLockRight
                && covers(Right.WRITE, keyspace, start, end)
                && covers(Right.READ, keyspace, start, end);
    }

    private static Bytes followedBy(Bytes name, int last) {
        byte[] key = Arrays.copyOf(name.toArray(), name.size() + 1);
        key[name.size()] = (byte) last;
        return Bytes.wrap(key);
    }

    /**
     * These privileges as they apply before cluster version 9: using a lock needs the LOCK right,
     * and read and write access to the lock's keys is not enough.
     */
    public Privileges needingRightLock() {
        if (byOldRule.isEmpty()) byOldRule = Optional.of(new Privileges(user, roles, true));
        return byOldRule.get();
    }

    /** Whether the user may use the lock that this key belongs to. Lock keys are NAME/LEASE. */
    public boolean coversLockOf(int keyspace, Bytes key) {
        int slash = key.size() - 1;
        while (slash > 0 && key.at(slash) != '/') slash--;
        return slash > 0
                ? coversLock(keyspace, key.slice(0, slash))
                : covers(Right.LOCK, keyspace, key);
    }

    /**
     * Whether this user is the named user or has root rights. Only then may this user set the named
     * user's password.
     */
    public boolean isRootOr(String name) {
        return has(Right.ROOT) || (name.equals(user.name()) && !user.caller().isAnonymous());
    }

    private boolean hasGrant(Predicate<Grant> wanted) {
        for (List<Grant> role : roles) {
            for (Grant grant : role) {
                if (wanted.test(grant)) return true;
            }
        }
        return false;
    }
}
