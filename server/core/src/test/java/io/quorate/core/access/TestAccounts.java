package io.quorate.core.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;

import java.util.List;
import java.util.Optional;

/** Accounts for tests: users are on, and ann and bob each have a role of their own name. */
public final class TestAccounts {

    public static final Caller ROOT = new Caller(1, 0);
    public static final Caller ANN = new Caller(2, 0);
    public static final Caller BOB = new Caller(3, 0);

    /** The changes that make them. Nobody but root has a right then. */
    public static final List<AccountChange> SET_UP =
            List.of(
                    new AccountChange.Enable(""),
                    new AccountChange.RevokeRole(User.ANONYMOUS, AccountEditor.UNRESTRICTED_ROLE),
                    new AccountChange.AddRole("ann"),
                    new AccountChange.AddRole("bob"),
                    new AccountChange.AddUser("ann", "hash", List.of("ann")),
                    new AccountChange.AddUser("bob", "hash", List.of("bob")));

    private TestAccounts() {}

    /** Those in which ann has some grants. */
    public static Accounts with(Grant... grants) {
        Accounts accounts = after(Accounts.NONE, SET_UP.toArray(AccountChange[]::new));
        return after(accounts, give("ann", grants));
    }

    /** Makes changes that must be accepted, each at the next version. All keyspaces are live. */
    public static Accounts after(Accounts before, AccountChange... changes) {
        Accounts accounts = before;
        for (AccountChange change : changes) {
            var editor = new AccountEditor(accounts, _ -> true);
            assertEquals(Optional.empty(), editor.apply(change));
            accounts = editor.result(accounts.version() + 1);
        }
        return accounts;
    }

    public static AccountChange give(String role, Grant... grants) {
        return new AccountChange.AddGrants(role, List.of(grants));
    }

    public static AccountChange take(String role, Grant... grants) {
        return new AccountChange.RemoveGrants(role, List.of(grants));
    }

    public static Grant range(Right right, int keyspace, String start, String endOrEmpty) {
        return new Grant(right, keyspace, Bytes.utf8(start), Bytes.utf8(endOrEmpty));
    }

    /** A right for one key of the default keyspace. */
    public static Grant key(Right right, String key) {
        return range(right, Keyspaces.DEFAULT, key, key + "\0");
    }

    public static Command.By by(Caller caller, Command command) {
        return new Command.By(caller, Command.Purpose.DIRECT, command);
    }
}
