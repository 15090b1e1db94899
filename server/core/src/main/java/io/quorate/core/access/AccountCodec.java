package io.quorate.core.access;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Encodes accounts and their changes for rows and commands. The encoding is canonical. */
public final class AccountCodec {

    private static final int ENABLE = 1;
    private static final int DISABLE = 2;
    private static final int ADD_USER = 3;
    private static final int DELETE_USER = 4;
    private static final int SET_PASSWORD = 5;
    private static final int SIGN_OUT = 6;
    private static final int GRANT_ROLE = 7;
    private static final int REVOKE_ROLE = 8;
    private static final int ADD_KEY = 9;
    private static final int DELETE_KEY = 10;
    private static final int REVOKE_CERTIFICATE = 11;
    private static final int ADD_ROLE = 12;
    private static final int DELETE_ROLE = 13;
    private static final int ADD_GRANTS = 14;
    private static final int REMOVE_GRANTS = 15;
    private static final int ADD_SIGNING_KEY = 16;
    private static final int ENABLE_OPENLY = 17;
    private static final int SET_HOME = 18;

    private AccountCodec() {}

    public static Bytes encode(Accounts accounts) {
        var to = new RowWriter(1024);
        to.varint(accounts.version())
                .unsignedByte(accounts.isEnabled() ? 1 : 0)
                .varint(accounts.lastUser());
        to.list(accounts.users().values(), user -> write(to, user));
        to.map(accounts.roles(), (name, grants) -> write(to.text(name), grants));
        to.list(accounts.revokedCertificates(), to::text);
        to.list(accounts.signingKeys(), to::sized);
        // Without homes, the encoding is that of the releases that know none.
        List<User> owners = accounts.users().values().stream().filter(User::hasHome).toList();
        if (!owners.isEmpty())
            to.list(owners, user -> to.varint(user.number()).varint(user.home()));
        return to.done();
    }

    public static Accounts decode(Bytes row) {
        var from = new RowReader(row, "the accounts");
        long version = from.varint();
        boolean isEnabled = from.unsignedByte() == 1;
        long lastUser = from.varint();
        var users = new TreeMap<Long, User>();
        for (User user : from.list(() -> user(from))) users.put(user.number(), user);
        SortedMap<String, List<Grant>> roles = from.map(from::text, () -> grants(from));
        var revoked = new TreeSet<>(from.list(from::text));
        List<Bytes> signingKeys = from.list(() -> copy(from));
        if (!from.isAtEnd()) readHomes(from, users);
        from.end();
        return new Accounts(version, isEnabled, lastUser, users, roles, revoked, signingKeys);
    }

    private static void readHomes(RowReader from, SortedMap<Long, User> users) {
        SortedMap<Long, Integer> homes = from.map(from::varint, from::intVarint);
        if (homes.isEmpty() || !users.keySet().containsAll(homes.keySet()))
            throw from.malformed("has homes without users");
        homes.forEach((number, home) -> users.put(number, users.get(number).withHome(home)));
    }

    private static void write(RowWriter to, User user) {
        to.varint(user.number())
                .text(user.name())
                .varint(user.generation())
                .text(user.passwordHash());
        to.map(user.apiKeys(), (name, stored) -> to.text(name).sized(stored));
        to.list(user.roles(), to::text);
    }

    private static User user(RowReader from) {
        return new User(
                from.varint(),
                from.text(),
                from.varint(),
                from.text(),
                from.map(from::text, () -> copy(from)),
                new TreeSet<>(from.list(from::text)),
                User.NO_HOME);
    }

    private static void write(RowWriter to, List<Grant> grants) {
        to.list(grants, grant -> write(to, grant));
    }

    private static void write(RowWriter to, Grant grant) {
        to.choice(grant.right()).varint(grant.keyspace());
        to.sized(grant.start()).sized(grant.endOrEmpty());
    }

    private static List<Grant> grants(RowReader from) {
        Right[] rights = Right.values();
        return from.list(
                () -> new Grant(from.choice(rights), from.intVarint(), copy(from), copy(from)));
    }

    /** Copies the bytes, so that the long-lived accounts do not retain a whole log batch. */
    private static Bytes copy(RowReader from) {
        return Bytes.wrap(from.sized().toArray());
    }

    public static void write(RowWriter to, AccountChange change) {
        switch (change) {
            case AccountChange.Enable(String hash) -> to.unsignedByte(ENABLE).text(hash);
            case AccountChange.EnableOpenly() -> to.unsignedByte(ENABLE_OPENLY);
            case AccountChange.Disable() -> to.unsignedByte(DISABLE);
            case AccountChange.AddUser(String user, String hash, List<String> roles) ->
                    to.unsignedByte(ADD_USER).text(user).text(hash).list(roles, to::text);
            case AccountChange.DeleteUser(String user) -> to.unsignedByte(DELETE_USER).text(user);
            case AccountChange.SetPassword(String user, String hash) ->
                    to.unsignedByte(SET_PASSWORD).text(user).text(hash);
            case AccountChange.SignOut(String user) -> to.unsignedByte(SIGN_OUT).text(user);
            case AccountChange.GrantRole(String user, String role) ->
                    to.unsignedByte(GRANT_ROLE).text(user).text(role);
            case AccountChange.RevokeRole(String user, String role) ->
                    to.unsignedByte(REVOKE_ROLE).text(user).text(role);
            case AccountChange.SetHome(String user, int keyspace) ->
                    to.unsignedByte(SET_HOME).text(user).varint(keyspace);
            case AccountChange.AddKey(String user, String key, Bytes stored) ->
                    to.unsignedByte(ADD_KEY).text(user).text(key).sized(stored);
            case AccountChange.DeleteKey(String user, String key) ->
                    to.unsignedByte(DELETE_KEY).text(user).text(key);
            case AccountChange.RevokeCertificate(String fingerprint) ->
                    to.unsignedByte(REVOKE_CERTIFICATE).text(fingerprint);
            case AccountChange.AddRole(String role) -> to.unsignedByte(ADD_ROLE).text(role);
            case AccountChange.DeleteRole(String role) -> to.unsignedByte(DELETE_ROLE).text(role);
            case AccountChange.AddGrants(String role, List<Grant> grants) ->
                    write(to.unsignedByte(ADD_GRANTS).text(role), grants);
            case AccountChange.RemoveGrants(String role, List<Grant> grants) ->
                    write(to.unsignedByte(REMOVE_GRANTS).text(role), grants);
            case AccountChange.AddSigningKey(Bytes key) ->
                    to.unsignedByte(ADD_SIGNING_KEY).sized(key);
        }
    }

    public static AccountChange change(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case ENABLE -> new AccountChange.Enable(from.text());
            case ENABLE_OPENLY -> new AccountChange.EnableOpenly();
            case DISABLE -> new AccountChange.Disable();
            case ADD_USER ->
                    new AccountChange.AddUser(from.text(), from.text(), from.list(from::text));
            case DELETE_USER -> new AccountChange.DeleteUser(from.text());
            case SET_PASSWORD -> new AccountChange.SetPassword(from.text(), from.text());
            case SIGN_OUT -> new AccountChange.SignOut(from.text());
            case GRANT_ROLE -> new AccountChange.GrantRole(from.text(), from.text());
            case REVOKE_ROLE -> new AccountChange.RevokeRole(from.text(), from.text());
            case SET_HOME -> new AccountChange.SetHome(from.text(), from.intVarint());
            case ADD_KEY -> new AccountChange.AddKey(from.text(), from.text(), copy(from));
            case DELETE_KEY -> new AccountChange.DeleteKey(from.text(), from.text());
            case REVOKE_CERTIFICATE -> new AccountChange.RevokeCertificate(from.text());
            case ADD_ROLE -> new AccountChange.AddRole(from.text());
            case DELETE_ROLE -> new AccountChange.DeleteRole(from.text());
            case ADD_GRANTS -> new AccountChange.AddGrants(from.text(), grants(from));
            case REMOVE_GRANTS -> new AccountChange.RemoveGrants(from.text(), grants(from));
            case ADD_SIGNING_KEY -> new AccountChange.AddSigningKey(copy(from));
            default -> throw from.malformed("has the unknown change " + kind);
        };
    }
}
