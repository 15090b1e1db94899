package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.engine.GroupId;
import io.quorate.simulation.model.RightsModel;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Draws the changes of rights, and the commands of users, who do not care what they may do. */
final class UserCommands {

    static final List<String> USERS = List.of("ann", "bob", "eve");
    static final List<String> ROLES = List.of("red", "blue");

    private static final List<Right> KEY_RIGHTS =
            List.of(Right.READ, Right.READ, Right.WRITE, Right.WRITE, Right.LOCK);

    /** So a copy of the rights fits the tightest leader of a run. */
    private static final int GRANTS_MAX = 8;

    /** Of the newest leases, clients and numbered changes, so many are used. */
    private static final int RECENT = 3;

    private static final long TTL_NANOS = 1_500_000_000;

    private final SplittableRandom random;
    private final Map<GroupId, List<Command.By>> numbered = new TreeMap<>();
    private long written;

    UserCommands(SplittableRandom random) {
        this.random = random;
    }

    /** What the administrator does next. Missing users and roles come first, mostly. */
    AccountChange change(RightsModel rights, List<Integer> keyspaces) {
        if (!rights.isEnabled()) return new AccountChange.Enable("");
        String user = any(USERS);
        String role = any(ROLES);
        List<Grant> held = rights.grantsOf(role);
        if (held.isEmpty() && random.nextBoolean()) return new AccountChange.AddRole(role);
        if (held.isEmpty())
            return new AccountChange.AddGrants(
                    role,
                    List.of(
                            Grant.of(Right.LEASE),
                            Grant.of(Right.READ),
                            grant(keyspaces),
                            grant(keyspaces)));
        if (rights.caller(user).isEmpty())
            return new AccountChange.AddUser(user, "", List.of(role));
        return switch (random.nextInt(40)) {
            case 0 -> new AccountChange.Disable();
            case 1 -> new AccountChange.DeleteUser(user);
            case 2 -> new AccountChange.DeleteRole(role);
            case 3 -> new AccountChange.SignOut(user);
            case 4 -> new AccountChange.AddSigningKey(Bytes.utf8(user));
            case 5 -> new AccountChange.GrantRole(user, "root");
            case 6, 7, 8 -> new AccountChange.RevokeRole(user, "root");
            case 9, 10, 11, 12, 13 -> new AccountChange.RevokeRole(user, role);
            case 14, 15, 16, 17, 18, 19, 20, 21 -> new AccountChange.GrantRole(user, role);
            default ->
                    random.nextInt(GRANTS_MAX + 2) < held.size() || held.size() >= GRANTS_MAX
                            ? new AccountChange.RemoveGrants(role, List.of(any(held)))
                            : new AccountChange.AddGrants(role, List.of(grant(keyspaces)));
        };
    }

    private Grant grant(List<Integer> keyspaces) {
        if (random.nextInt(8) == 0) return Grant.of(Right.LEASE);
        boolean isOfAll = keyspaces.isEmpty() || random.nextInt(3) == 0;
        Keys.Range keys = range(isOfAll ? Grant.ALL_KEYSPACES : any(keyspaces));
        return new Grant(any(KEY_RIGHTS), keys.keyspace(), keys.start(), keys.endOrEmpty());
    }

    /** Sometimes anonymous, or a user whose credential has ended. */
    Caller caller(RightsModel rights) {
        Caller caller = rights.caller(any(USERS)).orElse(Caller.ANONYMOUS);
        return caller.generation() > 0 && random.nextInt(8) == 0
                ? new Caller(caller.user(), caller.generation() - 1)
                : caller;
    }

    /** A command for a keyspace other than the default one. Users guess each other's ids. */
    Command.By request(World world, int keyspace, Caller caller) {
        StateModel state = world.history().state();
        List<Command.By> sent = numbered.computeIfAbsent(world.group(), _ -> new ArrayList<>());
        int kind = random.nextInt(12);
        if (kind < 2 && !sent.isEmpty()) {
            Command.By again = recent(sent);
            return random.nextInt(4) > 0 ? again : by(caller, again.command());
        }
        if (kind == 2)
            return new Command.By(
                    caller, Command.Purpose.LOCK, put(keyspace, lease(state), Previous.LEFT_OUT));
        if (kind < 5) return by(caller, ofLeases(state));
        if (kind == 5 || (kind < 8 && state.users().clients().isEmpty()))
            return by(caller, ofClients(state));
        Command.Write write = write(state, keyspace);
        if (kind >= 8) return by(caller, write);
        long client = recent(state.users().clients());
        sent.add(
                by(
                        caller,
                        new Command.Once(client, sent.size() + 1, 1, CommandCodec.encode(write))));
        return sent.getLast();
    }

    static Command.By by(Caller caller, Command command) {
        return new Command.By(caller, Command.Purpose.DIRECT, command);
    }

    private Command ofLeases(StateModel state) {
        long lease = lease(state);
        return switch (lease == 0 ? 0 : random.nextInt(5)) {
            case 0, 1 -> new Command.GrantLease(0, TTL_NANOS);
            case 2 -> new Command.KeepAliveLease(lease);
            case 3 -> new Command.LeaseTimeToLive(lease);
            default -> new Command.RevokeLease(lease);
        };
    }

    private long lease(StateModel state) {
        List<Long> leases = state.users().leases();
        return leases.isEmpty() ? 0 : recent(leases);
    }

    private Command ofClients(StateModel state) {
        List<Long> clients = state.users().clients();
        return switch (clients.isEmpty() ? 0 : random.nextInt(4)) {
            case 0, 1 -> new Command.RegisterClient(TTL_NANOS, Command.Order.ANY);
            case 2 -> new Command.KeepAliveClient(recent(clients));
            default -> new Command.UnregisterClient(recent(clients));
        };
    }

    private Command.Write write(StateModel state, int keyspace) {
        Command.Put put = put(keyspace, 0, Previous.LEFT_OUT);
        return switch (random.nextInt(10)) {
            case 0 -> new Command.Delete(keyspace, key());
            case 1 ->
                    new Command.Delete(
                            new Keys.Range(keyspace, Bytes.EMPTY, Bytes.EMPTY), Previous.LEFT_OUT);
            case 2 -> put(keyspace, lease(state), Previous.LEFT_OUT);
            case 3 -> {
                var lock = new Keys.One(keyspace, key());
                long created = Math.max(1, state.keyspaces().created(lock));
                yield new Command.Fenced(new Fence(keyspace, lock.key(), created), put);
            }
            case 4, 5, 6 -> new Command.Txn(List.of(), List.of(put), List.of(notTaken(keyspace)));
            default -> put;
        };
    }

    /** A step of a branch that is never taken. It needs its rights all the same. */
    private Operation notTaken(int keyspace) {
        Previous previous = any(List.of(Previous.values()));
        return switch (random.nextInt(4)) {
            case 0 -> put(keyspace, 0, previous);
            case 1 -> new Command.Delete(keys(keyspace), previous);
            case 2 -> new Query(keys(keyspace), 0, Query.Content.COUNT);
            default ->
                    new Command.Txn(
                            List.of(
                                    new Compare(
                                            keys(keyspace),
                                            new Compare.Test.Value(
                                                    Compare.Relation.EQUAL, Bytes.EMPTY))),
                            List.of(),
                            List.of(put(keyspace, 0, previous)));
        };
    }

    private Command.Put put(int keyspace, long lease, Previous previous) {
        return new Command.Put(keyspace, key(), Bytes.utf8("u" + ++written), lease, previous);
    }

    Keys keys(int keyspace) {
        return random.nextBoolean() ? new Keys.One(keyspace, key()) : range(keyspace);
    }

    private Bytes key() {
        return any(RightsModel.KEYS.subList(1, RightsModel.KEYS.size()));
    }

    /** Often from the first key, and often without an end. */
    private Keys.Range range(int keyspace) {
        List<Bytes> keys = RightsModel.KEYS;
        int start = random.nextBoolean() ? 0 : random.nextInt(keys.size());
        int end = random.nextInt(3) == 0 ? keys.size() : random.nextInt(start, keys.size()) + 1;
        return new Keys.Range(keyspace, keys.get(start), keys.get(end % keys.size()));
    }

    private <T> T recent(List<T> all) {
        return any(all.subList(Math.max(0, all.size() - RECENT), all.size()));
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
