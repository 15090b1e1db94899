package io.quorate.core.command;

import static io.quorate.core.access.Right.LOCK;
import static io.quorate.core.access.Right.WRITE;
import static io.quorate.core.access.TestAccounts.ANN;
import static io.quorate.core.access.TestAccounts.by;
import static io.quorate.core.access.TestAccounts.give;
import static io.quorate.core.access.TestAccounts.range;
import static io.quorate.core.access.TestAccounts.take;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.access.User;
import io.quorate.core.command.ClusterVersion.ApplyRules;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The commands that came with users. Journals hold these bytes, so they must never change. */
final class UserCommandCodecTest {

    private static final Command.Put PUT = new Command.Put(1, Bytes.utf8("k"), Bytes.utf8("v"));
    private static final Command.Put TTL_PUT =
            new Command.Put(1, Bytes.utf8("k"), Bytes.EMPTY, 0, 5, Previous.LEFT_OUT);

    private static Arguments change(AccountChange change, String hex) {
        return arguments(new Command.ChangeAccounts(change), "012a00 " + hex);
    }

    static Stream<Arguments> commands() {
        Bytes secret = Bytes.utf8("s");
        var user =
                new User(
                        2,
                        "u",
                        3,
                        "h",
                        new TreeMap<>(Map.of("k", secret)),
                        new TreeSet<>(List.of("r")),
                        User.NO_HOME);
        var accounts =
                new Accounts(
                        9,
                        true,
                        4,
                        new TreeMap<>(Map.of(2L, user)),
                        new TreeMap<>(Map.of("r", List.of(range(LOCK, 7, "a", "b")))),
                        new TreeSet<>(List.of("f")),
                        List.of(secret));
        return Stream.of(
                arguments(by(new Caller(300, 1), PUT), "012980 ac02 01 010100 01 016b 0176"),
                arguments(
                        new Command.By(ANN, Command.Purpose.LOCK, PUT),
                        "012982 02 00 010100 01 016b 0176"),
                arguments(by(ANN, new Command.KeepAliveLease(5)), "012981 02 00 011600 05"),
                change(new AccountChange.Enable("h"), "01 0168"),
                change(new AccountChange.Disable(), "02"),
                change(new AccountChange.EnableOpenly(), "11"),
                arguments(
                        by(
                                ANN,
                                new Command.BulkDelete(
                                        new Keys.Range(1, Bytes.utf8("a"), Bytes.EMPTY))),
                        "012984 02 00 012c00 01 0161 00"),
                change(new AccountChange.AddUser("u", "h", List.of("r")), "03 0175 0168 01 0172"),
                change(new AccountChange.DeleteUser("u"), "04 0175"),
                change(new AccountChange.SetPassword("u", "h"), "05 0175 0168"),
                change(new AccountChange.SignOut("u"), "06 0175"),
                change(new AccountChange.SetHome("u", 7), "12 0175 07"),
                change(new AccountChange.GrantRole("u", "r"), "07 0175 0172"),
                change(new AccountChange.RevokeRole("u", "r"), "08 0175 0172"),
                change(new AccountChange.AddKey("u", "k", secret), "09 0175 016b 0173"),
                change(new AccountChange.DeleteKey("u", "k"), "0a 0175 016b"),
                change(new AccountChange.RevokeCertificate("f"), "0b 0166"),
                change(new AccountChange.AddRole("r"), "0c 0172"),
                change(new AccountChange.DeleteRole("r"), "0d 0172"),
                change(give("r", range(WRITE, 7, "a", "")), "0e 0172 01 01 07 0161 00"),
                change(take("r", Grant.of(Right.ROOT)), "0f 0172 01 07 00 00 00"),
                change(new AccountChange.AddSigningKey(secret), "10 0173"),
                arguments(
                        new Command.SetRights(accounts),
                        "012b00 09 01 04 01 02 0175 03 0168 01 016b 0173 01 0172"
                                + " 01 0172 01 02 07 0161 0162 01 0166 01 0173"));
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void eachHasItsBytesAndNoPartOfThemIsACommand(Command command, String hex) {
        Bytes encoded = bytes(hex);
        assertEquals(encoded, CommandCodec.encode(command));
        assertEquals(command, CommandCodec.decode(encoded));
        assertTrue(CommandCodec.needsUsers(encoded));
        assertFalse(CommandCodec.hasNewerRules(encoded));
        for (int size = 0; size < encoded.size(); size++) {
            Bytes part = encoded.slice(0, size);
            assertThrows(InvariantViolation.class, () -> CommandCodec.decode(part));
        }
        assertThrows(InvariantViolation.class, () -> CommandCodec.decode(bytes(hex + "00")));
    }

    @Test
    void theRightsKeepTheirNumbers() {
        assertEquals(
                "[READ, WRITE, LOCK, LEASE, OBSERVE, OPERATE, BACKUP, ROOT]",
                Arrays.toString(Right.values()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "012990 02 00 011600 05",
                "012a01 02",
                "012a00 12",
                "012a00 0f 0172 01 08 00 00 00"
            })
    void anUnknownFlagChangeOrRightIsRefused(String hex) {
        assertThrows(InvariantViolation.class, () -> CommandCodec.decode(bytes(hex)));
    }

    static Stream<Command> contents() {
        return Stream.of(
                PUT,
                TTL_PUT,
                new Command.Txn(List.of(), List.of(TTL_PUT), List.of()),
                new Command.Once(1, 1, 1, CommandCodec.encode(TTL_PUT)),
                new Command.GrantLease(0, 1),
                new Command.Compact(3),
                new Command.DeleteKeyspace(3));
    }

    @ParameterizedTest
    @MethodSource("contents")
    void aUsersCommandSaysOfTheTimeWhatItsContentSays(Command content) {
        Bytes bare = CommandCodec.encode(content);
        Bytes bound = CommandCodec.encode(by(ANN, content));
        assertFalse(CommandCodec.needsUsers(bare));
        assertEquals(CommandCodec.dependsOnTime(bare), CommandCodec.dependsOnTime(bound));
        assertEquals(CommandCodec.ttlPuts(bare), CommandCodec.ttlPuts(bound));
        assertEquals(ApplyRules.OF_VERSION_2, CommandCodec.rules(bound));
    }

    @Test
    void changesOfRightsNeedNoTime() {
        var change = new Command.ChangeAccounts(new AccountChange.Disable());
        for (Command command :
                List.of(change, by(ANN, change), new Command.SetRights(Accounts.NONE))) {
            assertFalse(CommandCodec.dependsOnTime(CommandCodec.encode(command)));
        }
    }

    @Test
    void theLargestCommandOfAUserFitsAnEntry() {
        long most = Long.MAX_VALUE;
        Bytes key = Bytes.wrap(new byte[Limits.KEY_BYTES_MAX]);
        int valueBytes = Limits.VALUE_BYTES_MAX;
        var put =
                new Command.Put(
                        Integer.MAX_VALUE,
                        key,
                        Bytes.wrap(new byte[valueBytes]),
                        most,
                        Previous.WANTED);
        int spare = Limits.CHANGE_BYTES_MAX - CommandCodec.encode(put).size();
        var fenced = new Command.Fenced(new Fence(Integer.MAX_VALUE, key, most), put);
        var once = new Command.Once(most, most, 0, CommandCodec.encode(fenced));
        var external =
                Caller.external(most, "n".repeat(255), Collections.nCopies(16, "r".repeat(64)));
        for (Caller caller : List.of(new Caller((1L << 58) - 1, most), external)) {
            Command command = by(caller, once);
            assertTrue(CommandCodec.encode(command).size() + spare <= Limits.COMMAND_BYTES_MAX);
            assertEquals(command, CommandCodec.decode(CommandCodec.encode(command)));
        }
    }
}
