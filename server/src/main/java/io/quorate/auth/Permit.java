package io.quorate.auth;

import io.grpc.Context;
import io.grpc.Metadata;
import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Owner;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;
import io.quorate.core.access.User;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keys;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.row.RowLayout;
import io.quorate.v1.PipelineOperation;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Identifies the caller of one RPC, and checks that caller's permissions. A service obtains the
 * permit when the call begins, and keeps it for the whole call. The service uses the permit to
 * record the user in each write that goes into the log, and to check each read again at the moment
 * it is served. Used on the event loop.
 */
public final class Permit {

    /**
     * The most keys to check for write permission when a user revokes a lease that has no owner.
     * The limit keeps the check from blocking the event loop. If the lease has more keys, only
     * these users may revoke it:
     *
     * <ul>
     *   <li>users who may write to all keyspaces;
     *   <li>the keyspace's owner, if the lease's consensus group stores only one keyspace.
     * </ul>
     */
    private static final int LEASE_KEYS_MAX = 1_000;

    private static final KnownRights NO_RIGHTS = new KnownRights(() -> Directory.EMPTY);

    /**
     * The permit used outside any call. If authentication is on, its caller is the anonymous user.
     */
    public static final Permit ANONYMOUS = new Permit(NO_RIGHTS, GroupId.FIRST, "");

    /** The permit for a node's own requests, which are always allowed. */
    public static final Permit NODE =
            new Permit(NO_RIGHTS, GroupId.FIRST, "", Optional.empty(), Command.Purpose.DIRECT);

    private static final Context.Key<Permit> OF_CALL = Context.keyWithDefault("permit", ANONYMOUS);

    private final KnownRights known;
    private final String address;
    private final Command.Purpose purpose;
    private GroupId group;

    /** The calling user; empty if the caller is a node. */
    private Optional<Caller> caller;

    /** A permit for a call whose caller is anonymous until it is authenticated. */
    Permit(KnownRights known, GroupId group, String address) {
        this(known, group, address, Optional.of(Caller.ANONYMOUS), Command.Purpose.DIRECT);
    }

    private Permit(
            KnownRights known,
            GroupId group,
            String address,
            Optional<Caller> caller,
            Command.Purpose purpose) {
        this.known = known;
        this.group = group;
        this.address = address;
        this.caller = caller;
        this.purpose = purpose;
    }

    /** The permit of the call being handled now. Outside a call, {@link #ANONYMOUS}. */
    public static Permit ofCall() {
        return OF_CALL.get();
    }

    /** The permit of the call that has this gRPC context. */
    public static Permit of(Context call) {
        return OF_CALL.get(call);
    }

    /**
     * A copy of this permit that marks commands as lock or election operations. The state machine
     * then checks the user's permission for the lock, and not for an ordinary write.
     */
    public Permit forLock() {
        return new Permit(known, group, address, caller, Command.Purpose.LOCK);
    }

    /**
     * A copy of this permit for another consensus group. Used when a call is split into sub-calls,
     * one for each partition of a keyspace.
     */
    public Permit in(GroupId other) {
        return new Permit(known, other, address, caller, purpose);
    }

    /**
     * A permit for a command that the node itself issues while serving this call. The command runs
     * as the root user, or as the caller if there is no root user. The node's own permit, {@link
     * #NODE}, would not work: it names no user, so the leader and the state machine would treat the
     * command as anonymous.
     */
    public Permit asRoot() {
        Optional<Caller> root = known.first().named(User.ROOT).map(User::caller);
        return new Permit(known, group, "", root.or(() -> caller), Command.Purpose.DIRECT);
    }

    /** The calling user; empty if the caller is a node. */
    public Optional<Caller> caller() {
        return caller;
    }

    GroupId group() {
        return group;
    }

    void setGroup(GroupId routed) {
        group = routed;
    }

    /** Returns a copy of the gRPC context that carries this permit, for {@link #ofCall} to find. */
    public Context addTo(Context context) {
        return context.withValue(OF_CALL, this);
    }

    void setCaller(Optional<Caller> identified) {
        caller = identified;
    }

    /** The IP address of the original client, even if another member forwarded the call. */
    public String address() {
        return address;
    }

    /** While authentication is on, adds the caller to a command, so the log records the user. */
    public Command bind(Command command) {
        return caller.isPresent() && known.newest(group).isEnabled()
                ? new Command.By(caller.get(), purpose, command)
                : command;
    }

    /**
     * Authorizes a read against the newest users and roles that this node knows. The metadata group
     * (group 1) stores the users and roles, and each other group has a copy. This method uses
     * whichever is newer: the copy in {@code state}, or this node's replica of the metadata group.
     */
    public Access authorize(KeyValueMachine state, Predicate<Privileges> required) {
        return authorize(state.accounts().orNewer(known.first()), required);
    }

    private Access authorize(Accounts accounts, Predicate<Privileges> required) {
        return caller.isPresent()
                ? known.authorize(accounts, caller.get(), required)
                : Access.ALLOWED;
    }

    /**
     * A guard that checks the caller's read permission again when the read is served.
     *
     * @param keys returns the keys to check, given the keyspace's id. It is a function because the
     *     id is not known until the read is served
     */
    public ReadGuard reading(IntFunction<Keys> keys) {
        return new ReadGuard() {
            @Override
            public Access authorize(KeyValueMachine state, int keyspace) {
                return Permit.this.authorize(
                        state,
                        user -> RequiredPermissions.covers(Right.READ, keys.apply(keyspace), user));
            }

            @Override
            public Optional<KeySpan> keys(int keyspace) {
                return Optional.of(KeySpan.of(keys.apply(keyspace)));
            }
        };
    }

    /**
     * Returns a permission check for reading the named lock's queue of waiters. The check runs when
     * the read is served, and requires permission for that lock.
     */
    public ReadGuard locking(Bytes name) {
        return (state, keyspace) -> authorize(state, user -> user.coversLock(keyspace, name));
    }

    /**
     * Whether the caller may revoke a lease, which deletes the lease's keys.
     *
     * <p>A lease that was granted without a user has no owner, and can hold anybody's keys. To
     * revoke such a lease, the caller must be allowed to delete each of its keys.
     *
     * <p>If the lease has an owner, this method returns {@code ALLOWED}, and leaves the check to
     * the state machine. The owner may always revoke the lease.
     */
    public Access revoking(KeyValueMachine state, long lease) {
        if (!state.isEverybodysLease(lease)) return Access.ALLOWED;
        return authorize(
                state,
                user -> {
                    if (user.covers(Right.WRITE, Grant.ALL_KEYSPACES, Bytes.EMPTY, Bytes.EMPTY))
                        return true;
                    if (known.ownsGroup(user, group)) return true;
                    List<KeySpan> keys = state.keysOfLease(lease, LEASE_KEYS_MAX + 1);
                    return keys.size() <= LEASE_KEYS_MAX
                            && keys.stream().allMatch(key -> mayDelete(user, key));
                });
    }

    private static boolean mayDelete(Privileges user, KeySpan row) {
        Bytes key = RowLayout.key(row.from());
        return user.covers(Right.WRITE, row.keyspace(), key)
                || user.coversLockOf(row.keyspace(), key);
    }

    /**
     * Authorizes one operation of the pipeline RPC (a stream of batches) when the operation
     * arrives. The operation is checked again when it runs.
     */
    public Access authorize(PipelineOperation operation) {
        return authorize(
                known.newest(group),
                user -> {
                    var permissions = new RequestPermissions(user, known, group);
                    return permissions.mayRun(operation) || permissions.isLeftToTheLog(operation);
                });
    }

    /** The caller's identity as a lease owner, which determines the leases that it can see. */
    public Owner owner(KeyValueMachine state) {
        return caller.map(state.accounts().orNewer(known.first())::owner).orElse(Owner.ANYONE);
    }

    /**
     * Returns a predicate that tells whether the caller may see the keyspace with a given id. The
     * predicate captures the caller's current permissions. So it still works if the call later
     * revokes the caller's credential, as a sign-out does.
     */
    public IntPredicate visibleKeyspaces() {
        Accounts accounts = known.first();
        return keyspace -> authorize(accounts, user -> user.sees(keyspace)) == Access.ALLOWED;
    }

    /**
     * Whether the caller is a tenant: a user whose requests go to a keyspace of their own by
     * default, and who lacks the monitoring right {@code OBSERVE}. Status responses hide the size
     * of a shared store from a tenant, because that size would reveal how much other users store.
     */
    public boolean isTenant() {
        return authorize(
                        known.newest(group),
                        user -> user.has(Right.OBSERVE) || !user.user().hasHome())
                != Access.ALLOWED;
    }

    /** Whether the caller may learn that a consensus group or leaderless keyspace exists. */
    public boolean sees(GroupId other) {
        return authorize(known.first(), user -> known.sees(user, other)) == Access.ALLOWED;
    }

    /** Names the caller in the headers of a call that is forwarded to another member. */
    public void addTo(Metadata headers) {
        caller.ifPresent(user -> new CallerHeader(user, address).addTo(headers));
    }
}
