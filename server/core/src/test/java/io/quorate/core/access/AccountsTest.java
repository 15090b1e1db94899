package io.quorate.core.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.store.RowWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Who a caller is to the accounts, and which copy of them decides. */
final class AccountsTest {

    private final Accounts accounts = TestAccounts.with(Grant.of(Right.READ));

    @Test
    void theCopyThatHasARevocationDecidesWhicheverIsAsked() {
        Accounts later = TestAccounts.after(accounts, new AccountChange.SignOut("ann"));
        Accounts copy = later.copyFor(_ -> true);

        assertSame(later, accounts.orNewer(later));
        assertSame(later, later.orNewer(accounts));
        assertSame(later, later.orNewer(copy));
    }

    @Test
    void anExternalUserHasTheRightsOfThoseOfItsRolesThatExistAndIsNoLocalUser() {
        Caller caller =
                Caller.external(TestAccounts.ROOT.user(), "root", List.of("ann", "missing"));

        Privileges external = accounts.privileges(caller).orElseThrow();

        assertEquals(List.of(Right.READ), Stream.of(Right.values()).filter(external::has).toList());
        assertFalse(external.isRootOr("root"));
        assertEquals(caller, external.user().caller());
    }

    @Test
    void aLeaseIsSeenByItsUserAndRootOrByAllWhileUsersAreOff() {
        long ofAnn = TestAccounts.ANN.user();
        Accounts off = TestAccounts.after(accounts, new AccountChange.Disable());
        Accounts signedOut = TestAccounts.after(accounts, new AccountChange.SignOut("root"));

        assertTrue(accounts.owner(TestAccounts.ANN).sees(ofAnn));
        assertTrue(accounts.owner(TestAccounts.ROOT).sees(ofAnn));
        assertTrue(off.owner(TestAccounts.BOB).sees(ofAnn));
        assertFalse(accounts.owner(TestAccounts.BOB).sees(ofAnn));
        assertFalse(signedOut.owner(TestAccounts.ROOT).sees(ofAnn));
    }

    @Test
    void externalUsersWithDifferentHashesShareNoLeases() {
        Caller first = Caller.external(0, "first", List.of("ann"));
        Caller second = Caller.external(1, "second", List.of("ann"));

        assertTrue(first.isExternal());
        assertFalse(accounts.owner(first).sees(second.user()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, StoredKey.NEVER})
    void aStoredApiKeyKeepsItsExpiry(long expiresMillis) {
        var key = new StoredKey(Bytes.wrap(new byte[32]), expiresMillis);

        assertEquals(key, StoredKey.decode(key.encode()));
    }

    @Test
    void neitherOfTheMarksOfAMissingPasswordCountsAsOne() {
        User ann = accounts.named("ann").orElseThrow();

        assertTrue(ann.hasPassword());
        assertFalse(ann.withPassword("").hasPassword());
        assertFalse(ann.withPassword(User.NO_PASSWORD).hasPassword());
    }

    /** Homes end the row: their count, and then a user's number and a keyspace for each. */
    @ParameterizedTest
    @ValueSource(strings = {"00", "016302", "01020200"})
    void aRowWithNoHomesAHomeOfNobodyOrTrailingBytesIsRefused(String homes) {
        Bytes row =
                new RowWriter(256)
                        .raw(AccountCodec.encode(accounts))
                        .raw(Bytes.wrap(HexFormat.of().parseHex(homes)))
                        .done();

        assertThrows(InvariantViolation.class, () -> AccountCodec.decode(row));
    }
}
