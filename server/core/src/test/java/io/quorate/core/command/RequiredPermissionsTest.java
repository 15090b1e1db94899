package io.quorate.core.command;

import static io.quorate.core.access.Right.LEASE;
import static io.quorate.core.access.Right.LOCK;
import static io.quorate.core.access.Right.READ;
import static io.quorate.core.access.Right.WRITE;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.key;
import static io.quorate.core.access.TestAccounts.range;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

final class RequiredPermissionsTest {

    private static final Bytes A = Bytes.utf8("a");
    private static final Keys.One KEY = new Keys.One(1, A);
    private static final Keys.One PLACE = new Keys.One(1, Bytes.utf8("job/5"));
    private static final Fence FENCE = new Fence(1, PLACE.key(), 3);
    private static final Command.Put PUT = new Command.Put(1, A, A);
    private static final Grant READS = key(READ, "a");
    private static final Grant WRITES = key(WRITE, "a");
    private static final Grant LOCKS = key(LOCK, "job");
    private static final Grant LEASES = Grant.of(LEASE);

    private static boolean isAllowed(Command.By request, List<Grant> grants) {
        return TestAccounts.with(grants.toArray(Grant[]::new))
                        .authorize(
                                request.caller(), user -> RequiredPermissions.areMet(request, user))
                == Access.ALLOWED;
    }

    private static Arguments needs(Command command, Grant... grants) {
        return arguments(by(ANN, command), List.of(grants));
    }

    private static Command.By forLock(Command command) {
        return new Command.By(ANN, Command.Purpose.LOCK, command);
    }

    private static Command.Txn otherwise(Operation step) {
        return new Command.Txn(List.of(), List.of(), List.of(step));
    }

    private static Command.Txn comparing(Keys keys, Operation... steps) {
        return new Command.Txn(
                List.of(new Compare(keys, new Compare.Test.Value(Compare.Relation.EQUAL, A))),
                List.of(steps),
                List.of());
    }

    static Stream<Arguments> demands() {
        Grant operates = Grant.of(Right.OPERATE);
        Grant root = Grant.of(Right.ROOT);
        var range = new Keys.Range(1, A, Bytes.utf8("c"));
        var create =
                new Command.CreateKeyspace(
                        "new", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        var noLimits =
                new KeyspaceLimits.Alteration(
                        OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());
        var takePlace = new Command.Put(1, PLACE.key(), A, 5, Previous.LEFT_OUT);
        return Stream.of(
                needs(PUT, WRITES),
                needs(new Command.Put(1, A, A, 0, Previous.WANTED), WRITES, READS),
                needs(new Command.Put(1, A, A, 5, Previous.LEFT_OUT), WRITES, LEASES),
                needs(new Command.Put(1, A, A, 0, 5, Previous.LEFT_OUT), WRITES),
                needs(new Command.Delete(1, A), WRITES),
                needs(
                        new Command.Delete(range, Previous.WANTED),
                        range(WRITE, 1, "a", "b"),
                        range(WRITE, 1, "b", "c"),
                        range(READ, 1, "a", "c")),
                needs(otherwise(otherwise(PUT)), WRITES),
                needs(otherwise(new Query(KEY, 0, Query.Content.COUNT)), READS),
                needs(otherwise(comparing(KEY, PUT)), READS, WRITES),
                needs(new Command.Fenced(FENCE, PUT), LOCKS, WRITES),
                needs(
                        new Command.Once(
                                1, 1, 1, CommandCodec.encode(new Command.Fenced(FENCE, PUT))),
                        LOCKS,
                        WRITES),
                needs(new Command.RegisterClient(1, Command.Order.ANY)),
                needs(new Command.KeepAliveClient(1)),
                needs(new Command.UnregisterClient(1)),
                needs(new Command.GrantLease(0, 1), LEASES),
                needs(new Command.KeepAliveLease(1), LEASES),
                needs(new Command.LeaseTimeToLive(1), LEASES),
                needs(new Command.RevokeLease(1), LEASES),
                needs(new Command.Compact(1), operates),
                needs(create, operates),
                needs(
                        new Command.CreateRoutedKeyspace(
                                create, new Route.InGroup(EngineKind.RAFT, Members.NONE)),
                        operates),
                needs(new Command.AlterKeyspace(2, noLimits), operates),
                needs(new Command.DeleteKeyspace(2), operates),
                needs(new Command.ChangeAccounts(new AccountChange.SetPassword("ann", "new"))),
                needs(new Command.ChangeAccounts(new AccountChange.SignOut("ann"))),
                needs(
                        new Command.ChangeAccounts(new AccountChange.SetPassword("bob", "new")),
                        root),
                needs(new Command.ChangeAccounts(new AccountChange.SignOut("bob")), root),
                needs(new Command.ChangeAccounts(new AccountChange.AddKey("ann", "k", A)), root),
                needs(new Command.ChangeAccounts(new AccountChange.GrantRole("ann", "root")), root),
                arguments(forLock(comparing(PLACE, takePlace)), List.of(LOCKS, LEASES)),
                arguments(forLock(new Command.Fenced(FENCE, takePlace)), List.of(LOCKS, LEASES)));
    }

    /** No other right stands in for a missing one, nor does the same right in another keyspace. */
    @ParameterizedTest
    @MethodSource("demands")
    void aCommandNeedsEachOfItsGrantsAndNoOther(Command.By request, List<Grant> needed) {
        assertTrue(isAllowed(request, needed));
        assertTrue(isAllowed(request, List.of(Grant.of(Right.ROOT))));
        for (Grant missing : needed) {
            var others = new ArrayList<>(needed);
            others.remove(missing);
            Stream.of(Right.values())
                    .filter(right -> right != missing.right() && right != Right.ROOT)
                    // Read and write together give a lock.
                    .filter(right -> missing.right() != LOCK || right != Right.READ)
                    .map(Grant::of)
                    .forEach(others::add);
            if (missing.right().isOfKeys()) others.add(range(missing.right(), 2, "", ""));
            assertFalse(isAllowed(request, others), "without " + missing);
        }
    }

    static Stream<Command> commandsOfMembers() {
        return Stream.of(
                new Command.SetRights(Accounts.NONE),
                new Command.Clock(1),
                new Command.ExpireLeases(1),
                new Command.CompactOlder(1),
                new Command.SetZones(Zones.NONE),
                new Command.RaiseVersion(1),
                new Command.SetHistoryId(1),
                new Command.BeginHistory(),
                new Command.CompareDigests(DigestReports.NONE),
                new Command.KeepState(new NodeId("n1")));
    }

    @ParameterizedTest
    @MethodSource("commandsOfMembers")
    void notEvenRootMayDoWhatOnlyMembersDo(Command command) {
        assertTrue(RequiredPermissions.isOfMembers(command));
        assertFalse(isAllowed(by(TestAccounts.ROOT, command), List.of()));
    }

    /** While authentication is off, no right stands between a client and these commands. */
    @ParameterizedTest
    @MethodSource("commandsOfMembers")
    void noNodeProposesForAClientWhatOnlyMembersDo(Command command) {
        assertTrue(Limits.whyInvalid(command).orElseThrow().startsWith("clients cannot "));
    }

    @Test
    void theRightToLockReachesNoOtherKeyAndNoRange() {
        List<Grant> grants = List.of(LOCKS, LEASES);
        assertFalse(isAllowed(by(ANN, new Command.Delete(PLACE, Previous.LEFT_OUT)), grants));
        assertFalse(isAllowed(forLock(comparing(PLACE, otherwise(PUT))), grants));
        assertFalse(isAllowed(forLock(comparing(KEY)), grants));
        assertFalse(
                isAllowed(forLock(comparing(new Keys.Range(1, PLACE.key(), Bytes.EMPTY))), grants));
        assertFalse(isAllowed(forLock(new Command.RevokeLease(5)), grants));
    }

    @Test
    void anonymousWithoutARightIsNotSignedInAndNeverOwnsAPassword() {
        assertFalse(
                isAllowed(
                        by(Caller.ANONYMOUS, new Command.RegisterClient(1, Command.Order.ANY)),
                        List.of()));
        assertFalse(
                isAllowed(
                        by(
                                Caller.ANONYMOUS,
                                new Command.ChangeAccounts(
                                        new AccountChange.SetPassword("anonymous", "new"))),
                        List.of()));
    }
}
