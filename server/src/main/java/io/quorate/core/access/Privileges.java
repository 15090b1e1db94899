package io.quorate.core.access;

import io.quorate.core.Bytes;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What one user may do, by all its roles together. */
public final class Privileges {

    private final User user;
    private final List<List<Grant>> roles;

    Privileges(User user, List<List<Grant>> roles) {
        this.user = user;
        this.roles = roles;
    }

    public User user() {
        return user;
    }

    /** Decides whether the user has what a request demands. */
    public Access judge(Predicate<Privileges> demands) {
        if (demands.test(this)) return Access.ALLOWED;
        return user.caller().isAnonymous() ? Access.UNAUTHENTICATED : Access.DENIED;
    }

    /** Whether the user has a right, for some keys if it names keys. */
    public boolean has(Right right) {
        return find(grant -> grant.right().includes(right)).isPresent();
    }

    public boolean hasAnyRight() {
        return find(_ -> true).isPresent();
    }

    /** Whether the user may learn that a keyspace exists, and where it lives. */
    public boolean sees(int keyspace) {
        return find(grant -> grant.right() != Right.LEASE && grant.isIn(keyspace)).isPresent();
    }

    public boolean covers(Right right, int keyspace, Bytes key) {
        return find(grant -> grant.covers(right, keyspace, key)).isPresent();
    }

    /**
     * Whether the user has a right for all keys of a range. Adjacent grants join. An empty range
     * counts as its first key.
     */
    public boolean covers(Right right, int keyspace, Bytes start, Bytes endOrEmpty) {
        for (Bytes next = start; ; ) {
            Bytes from = next;
            Optional<Grant> found = find(grant -> grant.covers(right, keyspace, from));
            if (found.isEmpty()) return false;
            next = found.get().endOrEmpty();
            if (next.isEmpty() || (!endOrEmpty.isEmpty() && next.compareTo(endOrEmpty) >= 0))
                return true;
        }
    }

    /**
     * Whether the user may use the lock that a key belongs to. The keys of the lock NAME are
     * NAME/LEASE.
     */
    public boolean coversLockOf(int keyspace, Bytes key) {
        int slash = key.size() - 1;
        while (slash > 0 && key.at(slash) != '/') slash--;
        return covers(Right.LOCK, keyspace, slash > 0 ? key.slice(0, slash) : key);
    }

    /** Whether the user may change the password of a user, or sign it out. */
    public boolean isRootOr(String name) {
        return has(Right.ROOT) || (name.equals(user.name()) && !user.caller().isAnonymous());
    }

    private Optional<Grant> find(Predicate<Grant> wanted) {
        for (List<Grant> role : roles) {
            for (Grant grant : role) {
                if (wanted.test(grant)) return Optional.of(grant);
            }
        }
        return Optional.empty();
    }
}
