package io.quorate.core.state;

import static io.quorate.core.access.Right.WRITE;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.range;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.TestAccounts;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The accounts as part of a state: its revisions, rows and digest, and what a restore does. */
final class AccountRowsTest {

    private static final Command ADD_ROLE =
            new Command.ChangeAccounts(new AccountChange.AddRole("new"));

    private final UsersFixture cluster = new UsersFixture();
    private final UsersFixture.Group first = cluster.first;
    private final UsersFixture.Group other = cluster.other;

    private static Command put(int keyspace) {
        return new Command.Put(keyspace, Bytes.utf8("k"), Bytes.utf8("v"));
    }

    private List<Entry> entries(Command... commands) {
        long last = first.state.applied().index();
        return IntStream.range(0, commands.length)
                .mapToObj(i -> Entry.command(1, last + 1 + i, CommandCodec.encode(commands[i])))
                .toList();
    }

    @Test
    void onlyAChangeOfRightsMakesARevisionAndOnlyInGroup1() {
        cluster.setUpUsers();
        long revision = first.state.revision();
        assertEquals(1 + TestAccounts.SET_UP.size(), revision);
        cluster.change(new AccountChange.AddSigningKey(Bytes.utf8("key")));
        assertInstanceOf(
                Outcome.Refused.class,
                first.apply(new Command.ChangeAccounts(new AccountChange.AddRole("ann"))));
        assertEquals(
                List.of(revision, revision, revision, 0L),
                List.of(
                        first.state.revision(),
                        first.state.accounts().version(),
                        other.state.accounts().version(),
                        other.state.revision()));
    }

    @Test
    void theDigestCountsTheAccountsAndAReopenedStoreHasThem() {
        List<Digest> before = List.of(first.state.digest(), other.state.digest());
        cluster.setUpUsers();
        for (UsersFixture.Group group : List.of(first, other)) {
            assertFalse(before.contains(group.state.digest()));
            assertEquals(group.scanned(), group.state.digest());
            assertEquals(group.state.accounts(), new KeyValueMachine(group.store).accounts());
        }
    }

    @Test
    void anOlderCopyChangesNothing() {
        cluster.setUpUsers();
        Accounts older = other.state.accounts();
        cluster.change(new AccountChange.DeleteUser("ann"));
        List<String> rows = other.rows();
        other.apply(new Command.SetRights(older));
        assertEquals(rows, other.rows());
    }

    @Test
    void theCopyOfASoleSurvivorJudgesUntilAnOlderOneReplacesIt() {
        cluster.setUpUsers();
        Accounts survived = other.state.accounts();
        cluster.change(new AccountChange.DeleteUser("ann"));
        Members alone = Members.withoutAddresses(List.of(new NodeId("n1")), List.of());
        for (UsersFixture.Group group : List.of(first, other)) {
            group.state.apply(List.of(alone.entry(1, group.state.applied().index() + 1)));
        }
        assertEquals(first.state.revision(), first.state.accounts().version());
        assertEquals(
                new Outcome.Refused(new Rejection.Forbidden(Access.UNAUTHENTICATED)),
                other.apply(by(ANN, put(cluster.keyspace))));
        other.apply(new Command.SetRights(survived));
        assertEquals(survived, other.state.accounts());
    }

    @Test
    void aChangeOfRightsEndsItsBatch() {
        cluster.setUpUsers();
        Command put = by(TestAccounts.ROOT, put(1));
        assertEquals(2, first.state.apply(entries(put, ADD_ROLE, put)).orElseThrow().size());
    }

    @Test
    void aStoreThatTakesNothingLeavesTheAccountsAsTheyWere() {
        cluster.setUpUsers();
        Accounts before = first.state.accounts();
        first.store.stall(true);
        assertEquals(Optional.empty(), first.state.apply(entries(ADD_ROLE)));
        assertEquals(before, first.state.accounts());
        first.store.stall(false);
        assertEquals(new Outcome.Nothing(), first.apply(ADD_ROLE));
    }

    @Test
    void aGrantDoesNotReachAKeyspaceThatIsMadeAnewUnderItsName() {
        cluster.setUpUsers();
        int old = create();
        cluster.change(give("ann", range(WRITE, old, "", "")));
        assertInstanceOf(Outcome.Put.class, first.apply(by(ANN, put(old))));
        first.apply(new Command.DeleteKeyspace(old));
        assertEquals(
                new Outcome.Refused(new Rejection.Forbidden(Access.DENIED)),
                first.apply(by(ANN, put(create()))));
        first.apply(ADD_ROLE);
        assertEquals(List.of(), first.state.accounts().roles().get("ann"));
    }

    private int create() {
        return ((Outcome.OfKeyspace) first.apply(by(TestAccounts.ROOT, UsersFixture.create("app"))))
                .keyspace()
                .id();
    }

    @Test
    void aRestoreKeepsTheUsersEndsAllTokensAndGivesNoNumberAgain() {
        cluster.setUpUsers();
        cluster.change(new AccountChange.AddSigningKey(Bytes.utf8("key")));
        Accounts saved = first.state.accounts();
        assertTrue(first.state.beginEpoch(2, Members.NONE, 0));
        assertEquals(first.scanned(), first.state.digest());
        assertEquals(saved.users(), first.state.accounts().users());
        assertEquals(List.of(), first.state.accounts().signingKeys());
        cluster.change(new AccountChange.AddUser("eve", "", List.of()));
        assertEquals(
                saved.lastUser() + 1_000_001,
                first.state.accounts().named("eve").orElseThrow().number());
    }

    @Test
    void aRestoreDropsTheCopyOfAGroup() {
        cluster.setUpUsers();
        assertTrue(other.state.beginEpoch(2, Members.NONE, 0));
        assertEquals(Accounts.NONE, other.state.accounts());
        assertEquals(other.scanned(), other.state.digest());
    }

    /** The expected rows are those that the last release without users wrote. */
    @Test
    void withoutUsersAllRowsKeepTheirBytes() {
        var group = new UsersFixture.Group();
        group.apply(new Command.GrantLease(7, 100));
        group.apply(new Command.RegisterClient(100, Command.Order.ANY));
        var put = new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v"), 0, 100, Previous.LEFT_OUT);
        group.apply(new Command.Once(2, 1, 1, CommandCodec.encode(put)));
        assertEquals(
                """
                LATEST 016b0001 0101000180988080808080804076
                CHANGES 000000000000000100000000 016b0001
                META 630000000000000002 0164640101
                META 64 02fc6cc1f077dfbc7ef630b886374cc5
                META 6b4000000000000c00016b0001
                META 6c0000000000000007 6464
                META 6c4000000000000c00 6464
                META 6f00000000000000020000000000000001 245e2f7300000009010100
                META 7300000001 000000000000010264656661756c74
                """
                        .lines()
                        .toList(),
                group.rows());
    }
}
