package io.quorate.simulation.model;

import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The reference model of users and roles at one version. It shares no rule with production: it
 * lists what a command needs key by key, and looks for each in every grant. Nothing changes an
 * instance once it has a version.
 */
public final class RightsModel {

    /**
     * Every key and bound of a run is one of these, ascending. So each stands for all keys up to
     * the next.
     */
    public static final List<Bytes> KEYS =
            Stream.of("", "a", "a/1", "b", "c", "c/1").map(Bytes::utf8).toList();

    private static final long RESTORE_JUMP = 1_000_000;

    private record Account(Caller caller, SortedSet<String> roles) {}

    /** A right for one key. */
    private record Need(Right right, int keyspace, Bytes key) {}

    private final Map<String, Account> users = new TreeMap<>();
    private final Map<String, List<Grant>> roles = new TreeMap<>();
    private long version;
    private boolean isEnabled;
    private long lastUser;

    public long version() {
        return version;
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    /** The caller who signs in as a user now. */
    public Optional<Caller> caller(String user) {
        return Optional.ofNullable(users.get(user)).map(Account::caller);
    }

    public List<Grant> grantsOf(String role) {
        return roles.getOrDefault(role, List.of());
    }

    /** A copy without the grants of other keyspaces. */
    RightsModel keeping(IntPredicate keyspaces) {
        var copy = new RightsModel();
        copy.version = version;
        copy.isEnabled = isEnabled;
        copy.lastUser = lastUser;
        users.forEach((name, user) ->
                copy.users.put(name, new Account(user.caller(), new TreeSet<>(user.roles()))));
        roles.forEach((name, grants) -> copy.roles.put(name, new ArrayList<>(grants)));
        for (List<Grant> grants : copy.roles.values())
            grants.removeIf(grant -> grant.keyspace() != 0 && !keyspaces.test(grant.keyspace()));
        return copy;
    }

    RightsModel restored() {
        RightsModel copy = keeping(_ -> true);
        copy.lastUser += RESTORE_JUMP;
        return copy;
    }

    /** The rights after a change; empty if it is refused. */
    Optional<RightsModel> after(AccountChange change, long revision, IntPredicate isLive) {
        if (isEnabled == change instanceof AccountChange.Enable) return Optional.empty();
        RightsModel next = keeping(isLive);
        if (!(change instanceof AccountChange.AddSigningKey)) next.version = revision;
        return next.edit(change, isLive) ? Optional.of(next) : Optional.empty();
    }

    /** No run reaches a limit, or changes root and anonymous. */
    private boolean edit(AccountChange change, IntPredicate isLive) {
        return switch (change) {
            case AccountChange.Enable _ -> enable();
            case AccountChange.Disable _ -> {
                isEnabled = false;
                yield true;
            }
            case AccountChange.AddUser(String user, _, List<String> its) ->
                    roles.keySet().containsAll(its) && add(user, ++lastUser, its);
            case AccountChange.DeleteUser(String user) -> users.remove(user) != null;
            case AccountChange.SignOut(String user) ->
                    users.computeIfPresent(user, (_, its) -> signedOut(its)) != null;
            case AccountChange.GrantRole(String user, String role) -> {
                if (!users.containsKey(user) || !roles.containsKey(role)) yield false;
                users.get(user).roles().add(role);
                yield true;
            }
            case AccountChange.RevokeRole(String user, String role) ->
                    users.containsKey(user) && users.get(user).roles().remove(role);
            case AccountChange.AddRole(String role) ->
                    roles.putIfAbsent(role, new ArrayList<>()) == null;
            case AccountChange.DeleteRole(String role) -> {
                users.values().forEach(user -> user.roles().remove(role));
                yield roles.remove(role) != null;
            }
            case AccountChange.AddGrants(String role, List<Grant> grants) ->
                    roles.containsKey(role)
                            && grants.stream()
                                    .allMatch(its ->
                                            its.keyspace() == 0 || isLive.test(its.keyspace()))
                            && roles.get(role).addAll(grants);
            case AccountChange.RemoveGrants(String role, List<Grant> grants) ->
                    grantsOf(role).containsAll(grants) && roles.get(role).removeAll(grants);
            case AccountChange.AddSigningKey _ -> true;
            default -> throw new AssertionError("nobody asks for " + change);
        };
    }

    private boolean enable() {
        isEnabled = true;
        if (lastUser > 0) return true;
        roles.put("root", List.of(Grant.of(Right.ROOT)));
        roles.put(
                "unrestricted",
                Stream.of(Right.READ, Right.WRITE, Right.LOCK, Right.LEASE, Right.OPERATE)
                        .map(Grant::of)
                        .toList());
        return add("anonymous", 0, List.of("unrestricted"))
                && add("root", ++lastUser, List.of("root"));
    }

    private boolean add(String user, long number, List<String> itsRoles) {
        return users.putIfAbsent(user, new Account(new Caller(number, 0), new TreeSet<>(itsRoles)))
                == null;
    }

    private static Account signedOut(Account user) {
        return new Account(
                new Caller(user.caller().user(), user.caller().generation() + 1), user.roles());
    }

    /** The decision on a user's command. */
    public Access judge(Command.By request) {
        if (!isEnabled) return Access.ALLOWED;
        Caller caller = request.caller();
        if (account(caller).isEmpty()) return Access.UNAUTHENTICATED;
        boolean signsItselfOut =
                request.command()
                                instanceof
                                Command.ChangeAccounts(AccountChange.SignOut(String user))
                        && caller(user).equals(Optional.of(caller));
        if (signsItselfOut || needs(request).allMatch(need -> has(caller, need)))
            return Access.ALLOWED;
        return caller.user() == 0 ? Access.UNAUTHENTICATED : Access.DENIED;
    }

    /** The decision on a read, which is that on a transaction with nothing else. */
    public Access judgeRead(Caller caller, Keys keys) {
        var read =
                new Command.Txn(
                        List.of(), List.of(new Query(keys, 0, Query.Content.VALUES)), List.of());
        return judge(new Command.By(caller, Command.Purpose.DIRECT, read));
    }

    /** Whether a lease or a client of a user exists for a caller. */
    boolean sees(Caller caller, long owner) {
        return !isEnabled || owner == 0 || owner == caller.user() || has(caller, need(Right.ROOT));
    }

    private Optional<Account> account(Caller caller) {
        return users.values().stream().filter(user -> user.caller().equals(caller)).findAny();
    }

    private boolean has(Caller caller, Need need) {
        if (need.right() != Right.LOCK) return isGranted(caller, need);
        // The name of each lock of a run is one letter, and these two stand for all its keys.
        Bytes name = need.key().slice(0, 1);
        List<Bytes> keys = List.of(name, need.key());
        return isGranted(caller, new Need(Right.LOCK, need.keyspace(), name))
                || (!name.equals(need.key())
                        && Stream.of(Right.READ, Right.WRITE)
                                .flatMap(right ->
                                        keys.stream()
                                                .map(key -> new Need(right, need.keyspace(), key)))
                                .allMatch(each -> isGranted(caller, each)));
    }

    private boolean isGranted(Caller caller, Need need) {
        return account(caller).stream()
                .flatMap(user -> user.roles().stream())
                .flatMap(role -> roles.get(role).stream())
                .filter(grant -> grant.right() == need.right() || grant.right() == Right.ROOT)
                .filter(grant -> grant.keyspace() == need.keyspace() || grant.keyspace() == 0)
                .anyMatch(grant -> between(grant.start(), grant.endOrEmpty()).contains(need.key()));
    }

    private static List<Bytes> between(Bytes start, Bytes endOrEmpty) {
        return KEYS.subList(
                KEYS.indexOf(start), endOrEmpty.isEmpty() ? KEYS.size() : KEYS.indexOf(endOrEmpty));
    }

    private static Stream<Need> needs(Command.By request) {
        if (request.purpose() == Command.Purpose.DIRECT) return needs(request.command());
        var place = (Command.Put) request.command();
        return Stream.of(need(Right.LEASE), lockOf(place.keyspace(), place.key()));
    }

    private static Stream<Need> needs(Command command) {
        return switch (command) {
            case Command.Change change -> needsOfStep(change);
            case Command.Fenced(Fence fence, Command.Change change) ->
                    Stream.concat(
                            Stream.of(lockOf(fence.keyspace(), fence.key())), needsOfStep(change));
            case Command.Once once -> needs(CommandCodec.decode(once.change()));
            case Command.RegisterClient _, Command.KeepAliveClient _, Command.UnregisterClient _ ->
                    Stream.empty();
            case Command.GrantLease _,
                    Command.KeepAliveLease _,
                    Command.LeaseTimeToLive _,
                    Command.RevokeLease _ ->
                    Stream.of(need(Right.LEASE));
            case Command.CreateKeyspace _, Command.DeleteKeyspace _ ->
                    Stream.of(need(Right.OPERATE));
            case Command.ChangeAccounts _ -> Stream.of(need(Right.ROOT));
            default -> throw new AssertionError("nobody asks for " + command);
        };
    }

    private static Stream<Need> needsOfStep(Operation step) {
        List<Stream<Need>> all = new ArrayList<>();
        switch (step) {
            case Command.Put put -> {
                var key = new Keys.One(put.keyspace(), put.key());
                all.add(each(Right.WRITE, key));
                if (put.previous() == Previous.WANTED) all.add(each(Right.READ, key));
                if (put.lease() != 0) all.add(Stream.of(need(Right.LEASE)));
            }
            case Command.Delete(Keys keys, Previous previous) -> {
                all.add(each(Right.WRITE, keys));
                if (previous == Previous.WANTED) all.add(each(Right.READ, keys));
            }
            case Query query -> all.add(each(Right.READ, query.keys()));
            case Command.Txn txn -> {
                txn.compares().forEach(compare -> all.add(each(Right.READ, compare.keys())));
                txn.success().forEach(inner -> all.add(needsOfStep(inner)));
                txn.failure().forEach(inner -> all.add(needsOfStep(inner)));
            }
        }
        return all.stream().flatMap(needs -> needs);
    }

    private static Stream<Need> each(Right right, Keys keys) {
        List<Bytes> all =
                switch (keys) {
                    case Keys.One one -> List.of(one.key());
                    case Keys.Range range -> between(range.start(), range.endOrEmpty());
                };
        return all.stream().map(key -> new Need(right, keys.keyspace(), key));
    }

    private static Need lockOf(int keyspace, Bytes key) {
        return new Need(Right.LOCK, keyspace, key);
    }

    private static Need need(Right right) {
        return new Need(right, 0, Bytes.EMPTY);
    }
}
