package io.quorate.core.access;

import static io.quorate.core.access.Right.LEASE;
import static io.quorate.core.access.Right.READ;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.BOB;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.key;
import static io.quorate.core.access.TestAccounts.range;
import static io.quorate.core.access.TestAccounts.take;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.core.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class AccountEditorTest {

    private static final Bytes SHA256 = Bytes.wrap(new byte[32]);
    private static final int DELETED_KEYSPACE = 9;

    private Accounts accounts =
            TestAccounts.after(
                    TestAccounts.with(key(READ, "a")),
                    new AccountChange.AddKey("ann", "ci", SHA256));

    private void change(AccountChange... changes) {
        accounts = TestAccounts.after(accounts, changes);
    }

    private Optional<AccountRefusal> refusal(AccountChange change) {
        return new AccountEditor(accounts, keyspace -> keyspace != DELETED_KEYSPACE).apply(change);
    }

    private Access reads(Caller caller) {
        return accounts.authorize(caller, user -> user.covers(READ, 1, Bytes.utf8("a")));
    }

    private static Optional<AccountRefusal> invalid(String why) {
        return Optional.of(new AccountRefusal(AccountRefusal.Kind.INVALID, why));
    }

    @Test
    void aHomeGivesAllItsKeysAndEndsEarlierCredentials() {
        Caller before = accounts.named("ann").orElseThrow().caller();
        change(new AccountChange.SetHome("ann", 2), new AccountChange.SetHome("new", 3));
        Privileges ann =
                accounts.privileges(accounts.named("ann").orElseThrow().caller()).orElseThrow();
        assertTrue(ann.covers(Right.WRITE, 2, Bytes.EMPTY, Bytes.EMPTY) && ann.has(Right.LEASE));
        assertFalse(ann.sees(3) || ann.has(Right.OPERATE));
        assertEquals(Access.UNAUTHENTICATED, reads(before));
        assertEquals(accounts, AccountCodec.decode(AccountCodec.encode(accounts)));
    }

    @Test
    void noKeyspaceBecomesAHomeWhileAnonymousMayUseIt() {
        change(new AccountChange.GrantRole("anonymous", "unrestricted"));
        assertTrue(refusal(new AccountChange.SetHome("ann", 2)).isPresent());
    }

    @Test
    void anOpenSetUpEndsOnlyOnceRootCanTakeOver() {
        var editor =
                new AccountEditor(
                        TestAccounts.after(Accounts.NONE, new AccountChange.EnableOpenly()),
                        _ -> true);
        editor.allowRemovalOfRoot();
        assertEquals(Optional.empty(), editor.apply(new AccountChange.DeleteUser("root")));
        accounts = editor.result(2);
        var close = new AccountChange.RevokeRole("anonymous", "root");
        assertTrue(accounts.isOpen());
        assertEquals(
                invalid("first add the user 'root', and give it the role 'root'"), refusal(close));

        change(new AccountChange.AddUser("root", "hash", List.of("root")), close);
        assertFalse(accounts.isOpen());
    }

    @Test
    void usersStayOnWhileAnyHasAHome() {
        change(new AccountChange.SetHome("ann", 2));
        assertEquals(
                AccountRefusal.Kind.INVALID,
                refusal(new AccountChange.Disable()).orElseThrow().kind());
        change(new AccountChange.SetHome("ann", User.NO_HOME));
        assertEquals(Optional.empty(), refusal(new AccountChange.Disable()));
    }

    static Stream<Arguments> refusedChanges() {
        var exists = AccountRefusal.Kind.EXISTS;
        var missing = AccountRefusal.Kind.NOT_FOUND;
        var invalid = AccountRefusal.Kind.INVALID;
        return Stream.of(
                arguments(new AccountChange.Enable("other"), exists),
                arguments(new AccountChange.AddUser("ann", "", List.of()), exists),
                arguments(new AccountChange.AddUser("anonymous", "", List.of()), exists),
                arguments(new AccountChange.AddRole("root"), exists),
                arguments(new AccountChange.AddKey("ann", "ci", SHA256), exists),
                arguments(new AccountChange.AddUser("eve", "", List.of("ann", "none")), missing),
                arguments(new AccountChange.DeleteUser("eve"), missing),
                arguments(new AccountChange.SetPassword("eve", "hash"), missing),
                arguments(new AccountChange.GrantRole("ann", "none"), missing),
                arguments(new AccountChange.RevokeRole("ann", "bob"), missing),
                arguments(new AccountChange.DeleteKey("bob", "ci"), missing),
                arguments(new AccountChange.DeleteRole("none"), missing),
                arguments(give("ann", range(READ, DELETED_KEYSPACE, "", "")), missing),
                arguments(take("ann", key(READ, "a"), key(READ, "b")), missing),
                arguments(new AccountChange.DeleteUser("root"), invalid),
                arguments(new AccountChange.DeleteUser("anonymous"), invalid),
                arguments(new AccountChange.RevokeRole("root", "root"), invalid),
                arguments(new AccountChange.DeleteRole("root"), invalid),
                arguments(take("root", Grant.of(Right.ROOT)), invalid),
                arguments(new AccountChange.SetPassword("anonymous", "hash"), invalid),
                arguments(new AccountChange.SignOut("anonymous"), invalid),
                arguments(new AccountChange.SetHome("root", 2), invalid),
                arguments(new AccountChange.SetHome("anonymous", 2), invalid),
                arguments(new AccountChange.SetHome("ann", DELETED_KEYSPACE), missing),
                arguments(new AccountChange.SetHome("nobody", User.NO_HOME), missing),
                arguments(new AccountChange.AddKey("anonymous", "ci", SHA256), invalid));
    }

    @ParameterizedTest
    @MethodSource("refusedChanges")
    void aChangeThatDoesNotFitIsRefusedAndLeavesTheAccounts(
            AccountChange change, AccountRefusal.Kind kind) {
        Bytes before = AccountCodec.encode(accounts);
        assertEquals(Optional.of(kind), refusal(change).map(AccountRefusal::kind));
        assertEquals(before, AccountCodec.encode(accounts));
    }

    @Test
    void anonymousBeginsWithAllRightsButRootAndBackup() {
        Accounts first = TestAccounts.after(Accounts.NONE, new AccountChange.Enable(""));
        assertEquals(
                List.of(Right.BACKUP, Right.ROOT),
                Stream.of(Right.values())
                        .filter(right ->
                                first.authorize(Caller.ANONYMOUS, user -> user.has(right))
                                        != Access.ALLOWED)
                        .toList());
    }

    @Test
    void usersThatAreOffAllowAllAndAreKept() {
        change(new AccountChange.Disable());
        assertEquals(Access.ALLOWED, reads(BOB));
        assertEquals(
                Optional.of(AccountRefusal.USERS_OFF), refusal(new AccountChange.AddRole("new")));
        change(new AccountChange.Enable(""));
        assertEquals(
                List.of(Access.ALLOWED, Access.ALLOWED, Access.DENIED),
                List.of(reads(TestAccounts.ROOT), reads(ANN), reads(BOB)));
    }

    @Test
    void anOpenSetUpThatWasTurnedOffLeavesAnonymousNoRoot() {
        Accounts open = TestAccounts.after(Accounts.NONE, new AccountChange.EnableOpenly());
        assertEquals(Access.ALLOWED, open.authorize(Caller.ANONYMOUS, its -> its.has(Right.ROOT)));
        Accounts later =
                TestAccounts.after(open, new AccountChange.Disable(), new AccountChange.Enable(""));
        assertEquals(
                Access.UNAUTHENTICATED,
                later.authorize(Caller.ANONYMOUS, its -> its.has(Right.ROOT)));
    }

    @Test
    void aPasswordThatComesWithEnableSignsRootOut() {
        change(new AccountChange.Disable(), new AccountChange.Enable("new"));
        assertEquals(Access.UNAUTHENTICATED, reads(TestAccounts.ROOT));
        assertEquals("new", accounts.named("root").orElseThrow().passwordHash());
    }

    static Stream<AccountChange> endsOfCredentials() {
        return Stream.of(
                new AccountChange.SetPassword("ann", "new"),
                new AccountChange.SignOut("ann"),
                new AccountChange.DeleteKey("ann", "ci"));
    }

    @ParameterizedTest
    @MethodSource("endsOfCredentials")
    void takingACredentialEndsTheGeneration(AccountChange change) {
        change(change);
        assertEquals(Access.UNAUTHENTICATED, reads(ANN));
        assertEquals(Access.ALLOWED, reads(new Caller(ANN.user(), 1)));
    }

    @Test
    void aUserThatIsMadeAnewHasAnotherNumber() {
        change(
                new AccountChange.DeleteUser("bob"),
                new AccountChange.AddUser("bob", "", List.of("ann")));
        assertEquals(Access.UNAUTHENTICATED, reads(BOB));
        assertEquals(Access.ALLOWED, reads(new Caller(BOB.user() + 1, 0)));
    }

    @Test
    void aRoleThatIsMadeAnewHasNoUsers() {
        change(
                new AccountChange.DeleteRole("ann"),
                new AccountChange.AddRole("ann"),
                give("ann", key(READ, "a")));
        assertEquals(Access.DENIED, reads(ANN));
    }

    @Test
    void aGrantThatWasGivenTwiceIsTakenAtOnce() {
        change(give("ann", key(READ, "a")), take("ann", key(READ, "a")));
        assertEquals(Access.DENIED, reads(ANN));
    }

    @Test
    void theRolesOfAUserAreLimited() {
        for (int i = 1; i < AccountEditor.ROLES_PER_USER_MAX; i++) {
            change(new AccountChange.AddRole("r" + i), new AccountChange.GrantRole("ann", "r" + i));
        }
        assertEquals(
                invalid("a user has at most 16 roles"),
                refusal(new AccountChange.GrantRole("ann", "bob")));
    }

    @Test
    void theGrantsOfARoleAreLimited() {
        for (int i = 0; i < AccountEditor.GRANTS_PER_ROLE_MAX; i++)
            change(give("bob", key(READ, "k" + i)));
        assertEquals(
                invalid("a role has at most 128 grants"), refusal(give("bob", key(READ, "more"))));
    }

    @Test
    void onlyTheNewestSigningKeysAreKeptAndEachOnce() {
        for (int i = 0; i <= AccountEditor.SIGNING_KEYS_MAX; i++) {
            var add = new AccountChange.AddSigningKey(Bytes.utf8("key" + i));
            change(add, add);
        }
        assertEquals(
                IntStream.rangeClosed(1, AccountEditor.SIGNING_KEYS_MAX)
                        .mapToObj(i -> Bytes.utf8("key" + i))
                        .toList(),
                accounts.signingKeys());
    }

    @Test
    void fullAccountsTakeNoMoreButUsersCanStillBeSignedOutAndTurnedOn() {
        for (int i = 0; i < 127; i++) change(new AccountChange.SignOut("ann"));
        int left = AccountEditor.BYTES_MAX - AccountCodec.encode(accounts).size();
        change(new AccountChange.SetPassword("bob", "x".repeat(left)));
        change(new AccountChange.AddSigningKey(SHA256));

        assertEquals(
                invalid("users and roles would take more than 524288 bytes"),
                refusal(new AccountChange.AddRole("new")));
        assertEquals(Optional.empty(), refusal(take("ann", key(READ, "a"))));
        assertEquals(
                Optional.empty(),
                refusal(new AccountChange.SignOut("ann")),
                "its generation needs another byte");
        change(new AccountChange.Disable());
        assertEquals(Optional.empty(), refusal(new AccountChange.Enable("")));
    }

    @Test
    void aCopyHasNoSecretsAndNoGrantsOfOtherKeyspaces() {
        change(
                give("ann", range(READ, 7, "", ""), Grant.of(LEASE)),
                new AccountChange.AddSigningKey(SHA256),
                new AccountChange.RevokeCertificate("f"));
        Accounts copy = accounts.copyFor(keyspace -> keyspace == 7);
        assertEquals(List.of(range(READ, 7, "", ""), Grant.of(LEASE)), copy.roles().get("ann"));
        assertEquals(
                new User(
                        ANN.user(),
                        "ann",
                        0,
                        "",
                        new TreeMap<>(),
                        new TreeSet<>(List.of("ann")),
                        User.NO_HOME),
                copy.users().get(ANN.user()));
        assertEquals(List.of(), copy.signingKeys());
        assertEquals(accounts.version(), copy.version());
    }
}
