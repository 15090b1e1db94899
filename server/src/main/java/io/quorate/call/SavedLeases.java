package io.quorate.call;

import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Owner;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.User;
import io.quorate.core.command.LoadStep;
import io.quorate.v1.SavedLease;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Translates saved leases. They name their owners, because a user's number means somebody else in
 * another cluster. Only an external user's number is the same everywhere.
 */
public final class SavedLeases {

    /** Stands for an owner that was deleted. No user can have this name. */
    private static final String DELETED_USER = "(deleted)";

    /** Stands for an owner whose name the reader must not learn. */
    private static final String HIDDEN_USER = "(hidden)";

    private final Accounts accounts;
    private final Map<String, Long> numbers = new HashMap<>();

    public SavedLeases(Accounts accounts) {
        this(accounts, _ -> true);
    }

    private SavedLeases(Accounts accounts, Predicate<User> isKnown) {
        this.accounts = accounts;
        for (var user : accounts.users().entrySet())
            if (isKnown.test(user.getValue())) numbers.put(user.getValue().name(), user.getKey());
        numbers.put(User.ANONYMOUS, Caller.ANONYMOUS.user());
    }

    /**
     * Takes only the users of a tenant's own keyspace as owners. A lease shows whether its owner
     * was found, so the tenant could otherwise try out which names exist.
     */
    public static SavedLeases ofTenant(Accounts accounts, int keyspace) {
        return withoutNeighbours(accounts, keyspace, user -> user.names(keyspace));
    }

    /** Names to a tenant only the owners that may use its keyspace, and are no other tenants. */
    public static SavedLeases shownToTenant(Accounts accounts, int keyspace) {
        return withoutNeighbours(accounts, keyspace, user -> user.sees(keyspace));
    }

    private static SavedLeases withoutNeighbours(
            Accounts accounts, int keyspace, Predicate<Privileges> isKnown) {
        return new SavedLeases(
                accounts,
                user ->
                        accounts.privileges(user.caller())
                                .filter(privileges -> !user.hasHome() || privileges.owns(keyspace))
                                .filter(isKnown)
                                .isPresent());
    }

    SavedLease toWire(LoadStep.SavedLease lease) {
        var saved =
                SavedLease.newBuilder()
                        .setId(lease.id())
                        .setTtlMs(Math.ceilDiv(lease.ttlNanos(), 1_000_000))
                        .setOfKey(lease.isOfKey());
        if (Caller.isExternal(lease.user())) return saved.setExternalUser(lease.user()).build();
        if (lease.user() == Caller.ANONYMOUS.user()) return saved.setUser(User.ANONYMOUS).build();
        User user = accounts.users().get(lease.user());
        if (user == null) return saved.setUser(DELETED_USER).build();
        return saved.setUser(numbers.containsKey(user.name()) ? user.name() : HIDDEN_USER).build();
    }

    /**
     * Throws a gRPC error if the lease is invalid.
     *
     * @param defaultUser gets the lease if that names no user of this cluster; may be empty
     */
    public LoadStep.SavedLease fromWire(SavedLease lease, String defaultUser) {
        if (lease.hasExternalUser() && !Caller.isExternal(lease.getExternalUser()))
            throw GrpcErrors.invalid("the number of an external user is from 2^58 to 2^63 - 1");
        long user =
                switch (lease.getOwnerCase()) {
                    case USER ->
                            numbers.getOrDefault(
                                    lease.getUser(),
                                    numbers.getOrDefault(defaultUser, Owner.NOBODY));
                    case EXTERNAL_USER -> lease.getExternalUser();
                    case OWNER_NOT_SET ->
                            numbers.getOrDefault(defaultUser, Caller.ANONYMOUS.user());
                };
        return new LoadStep.SavedLease(
                lease.getId(), Requests.nanos(lease.getTtlMs()), user, lease.getOfKey());
    }
}
