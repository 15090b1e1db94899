package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;

import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The permissions that each command requires. A transaction requires those of all its branches. In
 * a transaction across groups, each group authorizes its own part.
 */
public final class RequiredPermissions {

    private RequiredPermissions() {}

    public static boolean areMet(Command.By request, Privileges of) {
        return switch (request.purpose()) {
            case DIRECT -> areMet(request.command(), of);
            case LOCK -> request.command() instanceof Command.Write write && isOfLocks(write, of);
        };
    }

    public static boolean areMet(Command command, Privileges of) {
        return switch (command) {
            case Command.Change change -> isMet(change, of);
            case Command.Fenced(Fence fence, Command.Change change) ->
                    of.coversLockOf(fence.keyspace(), fence.key()) && isMet(change, of);
            case Command.MultiTxn txn -> isMet(txn.parts().getFirst().txn(), of);
            case Command.BulkDelete delete -> covers(Right.WRITE, delete.keys(), of);
            case Command.Once once -> areMet(CommandCodec.decodeWrite(once.change()), of);
            case Command.SkipRevisions _ -> of.has(Right.WRITE);
            case Command.HoldHistory hold -> mayDump(hold.keyspace(), of);
            case Command.Load load -> mayLoad(load.keyspace(), of);
            case Command.RegisterClient _, Command.KeepAliveClient _, Command.UnregisterClient _ ->
                    isSignedIn(of);
            case Command.GrantLease _,
                    Command.KeepAliveLease _,
                    Command.LeaseTimeToLive _,
                    Command.RevokeLease _ ->
                    of.has(Right.LEASE);
            case Command.Compact _,
                    Command.CreateKeyspace _,
                    Command.CreateRoutedKeyspace _,
                    Command.CreatePartitionedKeyspace _,
                    Command.AlterKeyspace _,
                    Command.AlterRing _,
                    Command.DeleteKeyspace _ ->
                    of.has(Right.OPERATE);
            case Command.ChangeAccounts(AccountChange.SetPassword(String user, _)) ->
                    of.isRootOr(user);
            case Command.ChangeAccounts(AccountChange.SignOut(String user)) -> of.isRootOr(user);
            case Command.ChangeAccounts _ -> of.has(Right.ROOT);
            case Command.By _, Command.Internal _ -> false;
        };
    }

    /** Whether the user owns a keyspace, or is an operator who may read and write all its keys. */
    public static boolean mayLoad(int keyspace, Privileges of) {
        var all = new Keys.Range(keyspace, Bytes.EMPTY, Bytes.EMPTY);
        return of.owns(keyspace)
                || (of.has(Right.OPERATE)
                        && covers(Right.READ, all, of)
                        && covers(Right.WRITE, all, of));
    }

    public static boolean mayDump(int keyspace, Privileges of) {
        return of.has(Right.BACKUP) || mayLoad(keyspace, of);
    }

    /** Whether the caller is signed in, or is anonymous but has at least one permission. */
    public static boolean isSignedIn(Privileges of) {
        return !of.user().caller().isAnonymous() || of.hasAnyRight();
    }

    /**
     * Whether a member may propose this kind of command on its own behalf, with no user. A command
     * of any other kind runs as the anonymous user if it names no user. That happens when a member
     * accepted the command before learning that authentication was enabled.
     */
    public static boolean isOfMembers(Command command) {
        return switch (command) {
            case Command.Write _,
                    Command.BulkDelete _,
                    Command.SkipRevisions _,
                    Command.Load _,
                    Command.HoldHistory _,
                    Command.Once _,
                    Command.RegisterClient _,
                    Command.KeepAliveClient _,
                    Command.UnregisterClient _,
                    Command.GrantLease _,
                    Command.KeepAliveLease _,
                    Command.LeaseTimeToLive _,
                    Command.RevokeLease _,
                    Command.CreateKeyspace _,
                    Command.CreateRoutedKeyspace _,
                    Command.CreatePartitionedKeyspace _,
                    Command.AlterKeyspace _,
                    Command.By _ ->
                    false;
            case Command.Compact _,
                    Command.AlterRing _,
                    Command.DeleteKeyspace _,
                    Command.ChangeAccounts _,
                    Command.Internal _ ->
                    true;
        };
    }

    private static boolean isMet(Operation operation, Privileges of) {
        return switch (operation) {
            case Command.Put put ->
                    mayChange(new Keys.One(put.keyspace(), put.key()), put.previous(), of)
                            && (put.lease() == 0 || of.has(Right.LEASE));
            case Command.Delete delete -> mayChange(delete.keys(), delete.previous(), of);
            case Query query -> covers(Right.READ, query.keys(), of);
            case Command.Txn txn ->
                    txn.compares().stream().allMatch(its -> covers(Right.READ, its.keys(), of))
                            && branches(txn).allMatch(its -> isMet(its, of));
        };
    }

    private static boolean mayChange(Keys keys, Previous previous, Privileges of) {
        return covers(Right.WRITE, keys, of)
                && (previous == Previous.LEFT_OUT || covers(Right.READ, keys, of));
    }

    public static boolean covers(Right right, Keys keys, Privileges of) {
        return switch (keys) {
            case Keys.One(int keyspace, Bytes key) -> of.covers(right, keyspace, key);
            case Keys.Range(int keyspace, Bytes start, Bytes end) ->
                    of.covers(right, keyspace, start, end);
        };
    }

    private static boolean isOfLocks(Command.Write write, Privileges of) {
        if (!of.has(Right.LEASE)) return false;
        return switch (write) {
            case Command.MultiTxn _ -> false;
            case Command.Fenced(Fence fence, Command.Change change) ->
                    of.coversLockOf(fence.keyspace(), fence.key()) && isOfLocks(change, of);
            case Command.Change change -> keys(change).allMatch(keys -> isLockKey(keys, of));
        };
    }

    private static boolean isLockKey(Keys keys, Privileges of) {
        return keys instanceof Keys.One one && of.coversLockOf(one.keyspace(), one.key());
    }

    static Stream<Keys> keys(Operation operation) {
        return switch (operation) {
            case Command.Put put -> Stream.of(new Keys.One(put.keyspace(), put.key()));
            case Command.Delete delete -> Stream.of(delete.keys());
            case Query query -> Stream.of(query.keys());
            case Command.Txn txn ->
                    Stream.concat(
                            txn.compares().stream().map(Compare::keys),
                            branches(txn).flatMap(RequiredPermissions::keys));
        };
    }

    /**
     * The ids of the leases that a lock operation uses in its puts and compares. These leases must
     * belong to the caller, like the lease of any put.
     */
    public static LongStream leasesOfLock(Operation operation) {
        return switch (operation) {
            case Command.Put put -> LongStream.of(put.lease());
            case Command.Delete _, Query _ -> LongStream.empty();
            case Command.Txn txn ->
                    LongStream.concat(
                            txn.compares().stream().flatMapToLong(RequiredPermissions::lease),
                            branches(txn).flatMapToLong(RequiredPermissions::leasesOfLock));
        };
    }

    private static LongStream lease(Compare compare) {
        return compare.test() instanceof Compare.Test.Number number
                        && number.field() == Compare.Field.LEASE
                ? LongStream.of(number.operand())
                : LongStream.empty();
    }

    private static Stream<Operation> branches(Command.Txn txn) {
        return Stream.concat(txn.success().stream(), txn.failure().stream());
    }
}
