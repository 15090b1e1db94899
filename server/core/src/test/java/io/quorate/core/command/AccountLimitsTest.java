package io.quorate.core.command;

import static io.quorate.core.access.Right.LEASE;
import static io.quorate.core.access.Right.READ;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.key;
import static io.quorate.core.access.TestAccounts.range;
import static io.quorate.core.access.TestAccounts.take;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

final class AccountLimitsTest {

    private static boolean isValid(AccountChange change) {
        return Limits.whyInvalid(by(ANN, new Command.ChangeAccounts(change))).isEmpty();
    }

    private static List<AccountChange> changesThatName(String name) {
        return List.of(
                new AccountChange.AddUser(name, "", List.of()),
                new AccountChange.AddUser("u", "", List.of(name)),
                new AccountChange.DeleteUser(name),
                new AccountChange.SetPassword(name, ""),
                new AccountChange.SignOut(name),
                new AccountChange.GrantRole(name, "r"),
                new AccountChange.GrantRole("u", name),
                new AccountChange.RevokeRole(name, "r"),
                new AccountChange.RevokeRole("u", name),
                new AccountChange.AddKey(name, "k", Bytes.EMPTY),
                new AccountChange.AddKey("u", name, Bytes.EMPTY),
                new AccountChange.DeleteKey(name, "k"),
                new AccountChange.DeleteKey("u", name),
                new AccountChange.AddRole(name),
                new AccountChange.DeleteRole(name),
                give(name, Grant.of(READ)),
                take(name, Grant.of(READ)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a\n", "a\nb", "-a", "<b>", "a\"", "r\u043eot", "a\0"})
    void noChangeTakesANameThatCouldForgeText(String name) {
        assertEquals(
                List.of(),
                changesThatName(name).stream().filter(AccountLimitsTest::isValid).toList());
    }

    @Test
    void aNameHasUpTo64Characters() {
        assertTrue(
                changesThatName("A.b_c@d-" + "9".repeat(56)).stream()
                        .allMatch(AccountLimitsTest::isValid));
        assertFalse(isValid(new AccountChange.AddRole("a".repeat(65))));
    }

    @Test
    void aGrantNamesAtLeastOneKeyAndOnlyForARightOfKeys() {
        String longest = "k".repeat(Limits.KEY_BYTES_MAX);
        assertTrue(isValid(give("r", key(READ, longest))));
        assertFalse(isValid(give("r", key(READ, longest + "k"))));
        assertFalse(isValid(give("r", range(READ, 1, "a", "a"))));
        assertFalse(isValid(give("r", range(READ, 1, "b", "a"))));
        assertFalse(isValid(give("r", range(LEASE, 1, "", ""))));
        assertFalse(isValid(give("r", range(Right.ROOT, 0, "a", ""))));
    }

    @Test
    void aRequestIsLimitedInGrantsAndInBytes() {
        assertFalse(isValid(give("r")));
        assertTrue(
                isValid(
                        new AccountChange.AddGrants(
                                "r", Collections.nCopies(128, key(READ, "k")))));
        assertFalse(
                isValid(
                        new AccountChange.AddGrants(
                                "r", Collections.nCopies(129, key(READ, "k")))));
        assertFalse(
                isValid(
                        new AccountChange.AddGrants(
                                "r", Collections.nCopies(128, key(READ, "k".repeat(8_000))))));
    }

    @Test
    void aFingerprintHasOneSpelling() {
        assertTrue(isValid(new AccountChange.RevokeCertificate("0f".repeat(32))));
        assertFalse(isValid(new AccountChange.RevokeCertificate("0F".repeat(32))));
        assertFalse(isValid(new AccountChange.RevokeCertificate("0f".repeat(20))));
    }

    @Test
    void noClientCopiesRights() {
        assertEquals(
                Optional.of("clients cannot copy rights"),
                Limits.whyInvalid(new Command.SetRights(Accounts.NONE)));
    }
}
