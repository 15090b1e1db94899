package io.quorate.core.state;

import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.BOB;
import static io.quorate.core.access.TestAccounts.ROOT;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.key;
import static io.quorate.core.access.TestAccounts.range;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** What apply decides otherwise from cluster version 9 on, and that it does not before. */
class Version9Test {

    private static final long TTL = Limits.TTL_NANOS_MAX;

    private final UsersFixture users = new UsersFixture();
    private final UsersFixture.Group group = users.first;

    private void raise() {
        group.apply(new Command.RaiseVersion(9));
    }

    private static Outcome refused(Rejection why) {
        return new Outcome.Refused(why);
    }

    /** How many copies of a command are done. The last one must be refused. */
    private long doneOf(int copies, Caller caller, Command command) {
        Bytes encoded = CommandCodec.encode(by(caller, command));
        long done = 0;
        Outcome last = new Outcome.Nothing();
        for (int left = copies; left > 0; ) {
            long index = group.state.applied().index();
            List<Outcome> outcomes =
                    group.state
                            .apply(
                                    LongStream.rangeClosed(1, Math.min(left, 5_000))
                                            .mapToObj(i -> Entry.command(1, index + i, encoded))
                                            .toList())
                            .orElseThrow();
            left -= outcomes.size();
            done += outcomes.stream().filter(its -> !(its instanceof Outcome.Refused)).count();
            last = outcomes.getLast();
        }
        assertInstanceOf(Outcome.Refused.class, last);
        return done;
    }

    static Stream<Command> rows() {
        return Stream.of(
                new Command.RegisterClient(TTL, Command.Order.ANY), new Command.GrantLease(0, TTL));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aUserWhoHasTakenAWholeTableLeavesAReserveToTheOthers(Command taking) {
        users.setUpUsers();
        users.change(give("ann", Grant.of(Right.LEASE)), give("bob", Grant.of(Right.LEASE)));
        assertEquals(100_000, doneOf(100_001, ANN, taking));
        assertEquals(0, doneOf(1, BOB, taking));

        raise();
        assertEquals(0, doneOf(1, ANN, taking));
        assertEquals(10_000, doneOf(10_001, BOB, taking));
        group.state = new KeyValueMachine(group.store);
        assertEquals(0, doneOf(1, BOB, taking));
        assertEquals(5_000, doneOf(5_001, ROOT, taking));
    }

    private static Command.Put put(int key, int bytes, Previous previous) {
        return new Command.Put(1, Bytes.utf8("k" + key), Bytes.wrap(new byte[bytes]), 0, previous);
    }

    private static Command overwriting(int keys, Previous previous) {
        return new Command.Txn(
                List.of(),
                IntStream.range(0, keys).<Operation>mapToObj(key -> put(key, 1, previous)).toList(),
                List.of());
    }

    @Test
    void aTransactionMayReplaceAndDeleteMoreThanItMayReturn() {
        for (int key = 0; key < 20; key++) group.apply(put(key, 1_000_000, Previous.LEFT_OUT));
        var all =
                new Command.Delete(
                        new Keys.Range(1, Bytes.utf8("k"), Bytes.utf8("l")), Previous.LEFT_OUT);
        var deleting = new Command.Txn(List.of(), List.of(all), List.of());
        Outcome overOldLimit = refused(new Rejection.TooManyBytes(Limits.ENTRY_BYTES_MAX));
        assertEquals(overOldLimit, group.apply(overwriting(3, Previous.LEFT_OUT)));

        raise();
        assertEquals(overOldLimit, group.apply(overwriting(3, Previous.WANTED)));
        assertEquals(
                refused(new Rejection.TooManyBytes(Limits.TXN_ENDED_BYTES_MAX)),
                group.apply(deleting));
        assertInstanceOf(Outcome.Txn.class, group.apply(overwriting(4, Previous.LEFT_OUT)));
        assertEquals(overOldLimit, group.apply(all));
        assertInstanceOf(Outcome.Txn.class, group.apply(deleting));
        assertEquals(Optional.empty(), group.state.get(1, Bytes.utf8("k19")));
    }

    @Test
    void aSkipKeepsTheHistoryAndEndsWatchesOfSkippedRevisions() {
        raise();
        group.apply(put(0, 1, Previous.LEFT_OUT));
        long last = group.state.revision();
        for (long revision : new long[] {302, 512, 1, Limits.SKIPPED_REVISION_MAX + 1}) {
            group.apply(new Command.SkipRevisions(revision));
            assertEquals(512, group.state.revision());
        }
        for (KeyValueMachine state : List.of(group.state, new KeyValueMachine(group.store))) {
            assertEquals(0, state.compactedRevision());
            assertEquals(
                    List.of(last, last + 1, 512L),
                    LongStream.of(last, last + 1, 302)
                            .map(state.jumps()::watchableFrom)
                            .boxed()
                            .toList());
        }
        assertEquals(group.scanned(), group.state.digest());
    }

    @Test
    void aSkipNeedsTheRightToWriteSomeKey() {
        raise();
        users.setUpUsers();
        users.change(give("ann", key(Right.WRITE, "k")), give("bob", Grant.of(Right.READ)));
        var skip = new Command.SkipRevisions(1_000);
        assertEquals(refused(new Rejection.Forbidden(Access.DENIED)), group.apply(by(BOB, skip)));
        assertEquals(refused(new Rejection.Forbidden(Access.UNAUTHENTICATED)), group.apply(skip));
        assertEquals(new Outcome.Nothing(), group.apply(by(ANN, skip)));
        assertTrue(CommandCodec.skipsRevisions(CommandCodec.encode(by(ANN, skip))));
    }

    @Test
    void whoMayReadAndWriteAllKeysOfALockMayTakeIt() {
        users.setUpUsers();
        for (Right right : List.of(Right.READ, Right.WRITE, Right.LOCK))
            users.change(
                    give("ann", range(right, 1, "jobs/", "jobs0")),
                    give("bob", range(right, 1, "jobs/1", "jobs0")));
        users.change(give("ann", Grant.of(Right.LEASE)), give("bob", Grant.of(Right.LEASE)));
        var place = new Command.Put(1, Bytes.utf8("jobs/7"), Bytes.EMPTY);
        Outcome denied = refused(new Rejection.Forbidden(Access.DENIED));
        assertEquals(denied, group.apply(new Command.By(ANN, Command.Purpose.LOCK, place)));

        raise();
        assertEquals(denied, group.apply(new Command.By(BOB, Command.Purpose.LOCK, place)));
        assertInstanceOf(
                Outcome.Put.class, group.apply(new Command.By(ANN, Command.Purpose.LOCK, place)));
    }

    private boolean isDone(AccountChange change) {
        return !(group.apply(new Command.ChangeAccounts(change)) instanceof Outcome.Refused);
    }

    @Test
    void rootCanGoOnlyWhileAnybodyCanAddItAgain() {
        var delete = new AccountChange.DeleteUser("root");
        var close = new AccountChange.RevokeRole("anonymous", "root");
        users.change(new AccountChange.EnableOpenly());
        assertFalse(isDone(delete));

        raise();
        assertTrue(isDone(new AccountChange.RevokeRole("root", "root")));
        assertFalse(isDone(close));
        assertTrue(isDone(delete));
        assertFalse(isDone(close));
        assertTrue(isDone(new AccountChange.AddUser("root", "hash", List.of("root"))));
        assertTrue(isDone(close));
        assertFalse(isDone(delete));
    }
}
