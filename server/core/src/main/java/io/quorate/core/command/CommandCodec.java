package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountCodec;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes commands for the log. A command begins with one byte each for format, kind and flags. Its
 * fields follow: numbers as {@link Varints}, and keys and values after their length. {@code
 * docs/internals/state-machine.md} lists the kinds.
 *
 * <p>A node must not skip a command that it does not know. Decoding one throws an {@link
 * InvariantViolation}, which halts the node.
 */
public final class CommandCodec {

    private static final int FORMAT = 1;

    /** The lowest command type code in this codec. Lower codes belong to {@link OperationCodec}. */
    private static final int CLOCK = 16;

    private static final int REGISTER_CLIENT = 17;
    private static final int KEEP_ALIVE_CLIENT = 18;
    private static final int UNREGISTER_CLIENT = 19;
    private static final int ONCE = 20;

    private static final int GRANT_LEASE = 21;
    private static final int KEEP_ALIVE_LEASE = 22;
    private static final int LEASE_TIME_TO_LIVE = 23;
    private static final int REVOKE_LEASE = 24;

    private static final int COMPACT = 25;
    private static final int COMPARE_DIGESTS = 28;
    private static final int CREATE_KEYSPACE = 26;
    private static final int DELETE_KEYSPACE = 27;
    private static final int ALTER_KEYSPACE = 29;
    private static final int RAISE_VERSION = 30;
    private static final int EXPIRE_LEASES = 31;
    private static final int CREATE_ROUTED_KEYSPACE = 32;
    private static final int CHANGE_RING = 33;
    private static final int SET_ZONES = 34;
    private static final int ALTER_RING = 35;
    private static final int SET_SITES = 36;
    private static final int KEEP_STATE = 40;
    private static final int BY = 41;
    private static final int CHANGE_ACCOUNTS = 42;
    private static final int SET_RIGHTS = 43;
    private static final int BULK_DELETE = 44;
    private static final int SKIP_REVISIONS = 51;
    private static final int CHANGE_PLACEMENT = 52;
    private static final int LOAD = 53;
    private static final int CREATE_PARTITIONED_KEYSPACE = 54;
    private static final int RECORD_LOSSES = 55;
    private static final int ADOPT_DIRECTORY = 57;
    private static final int BEGIN_HISTORY = 60;
    private static final int SET_HISTORY_ID = 61;
    private static final int RECORD_REVISION = 62;
    private static final int HOLD_HISTORY = 63;

    private static final int NO_FLAGS = 0;

    /** A flag that any command may have: apply it by the rules {@link ApplyRules#OF_VERSION_2}. */
    static final int BY_RULES_OF_VERSION_2 = 128;

    private static final int FLAGS_AT = 2;

    /** A flag of a compaction: it names an age instead of a revision. */
    private static final int BY_AGE = 1;

    /** A flag of a registration: the client's writes take effect in the order of arrival. */
    private static final int UNORDERED = 1;

    /** Bit flags of the command that alters a keyspace. They say which limits the command sets. */
    private static final int KEYS_MAX = 1;

    private static final int BYTES_MAX = 2;
    private static final int VALUE_BYTES_MAX = 4;
    private static final int HISTORY_BYTES_MAX = 8;

    /**
     * A flag of the wrapper command {@code By}, which adds the user's identity to a command. The
     * flag says that the wrapped command depends on the replicated clock.
     */
    private static final int TIMED = 1;

    /** Marks a command that edits a lock's queue. A member built it on behalf of a user. */
    private static final int FOR_LOCK = 2;

    /** The flag that marks a user's command as a bulk delete. */
    private static final int IN_BULK = 4;

    /**
     * A flag of the wrapper commands {@code By} and {@code Once}. It says that the wrapped command
     * is a cross-group transaction.
     */
    private static final int ACROSS_GROUPS = 8;

    private CommandCodec() {}

    public static Bytes encode(Command command) {
        RowWriter to = new RowWriter(expectedBytes(command)).unsignedByte(FORMAT);
        switch (command) {
            case Command.Change change -> OperationCodec.write(to, change);
            case Command.Fenced fenced -> OperationCodec.write(to, fenced);
            case Command.MultiTxn txn -> TxnCodec.write(head(to, TxnCodec.MULTI_TXN), txn);
            case Command.TxnStep step -> TxnCodec.write(to, step);
            case Command.BulkDelete(Keys.Range keys) -> keys.write(head(to, BULK_DELETE));
            case Command.Clock clock -> head(to, CLOCK).varint(clock.nanos());
            case Command.RegisterClient register ->
                    head(to, REGISTER_CLIENT, flags(register.order())).varint(register.ttlNanos());
            case Command.KeepAliveClient keep -> head(to, KEEP_ALIVE_CLIENT).varint(keep.client());
            case Command.UnregisterClient forget ->
                    head(to, UNREGISTER_CLIENT).varint(forget.client());
            case Command.GrantLease grant ->
                    head(to, GRANT_LEASE).varint(grant.lease()).varint(grant.ttlNanos());
            case Command.KeepAliveLease keep -> head(to, KEEP_ALIVE_LEASE).varint(keep.lease());
            case Command.LeaseTimeToLive query ->
                    head(to, LEASE_TIME_TO_LIVE).varint(query.lease());
            case Command.RevokeLease revoke -> head(to, REVOKE_LEASE).varint(revoke.lease());
            case Command.Compact compact -> head(to, COMPACT).varint(compact.revision());
            case Command.CompactOlder older ->
                    head(to, COMPACT, BY_AGE).varint(older.retentionNanos());
            case Command.SkipRevisions(long revision) -> head(to, SKIP_REVISIONS).varint(revision);
            case Command.RecordRevision(String keyspace, long revision) ->
                    head(to, RECORD_REVISION).text(keyspace).varint(revision);
            case Command.HoldHistory(int keyspace, long id, boolean isRelease) ->
                    head(to, HOLD_HISTORY).varint(keyspace).fixedLong(id).flag(isRelease);
            case Command.Load load -> LoadCodec.write(head(to, LOAD), load);
            case Command.CompareDigests compare ->
                    compare.reports().write(head(to, COMPARE_DIGESTS));
            case Command.KeepState(NodeId member) -> head(to, KEEP_STATE).node(member);
            case Command.CreateKeyspace create -> write(head(to, CREATE_KEYSPACE), create);
            case Command.CreateRoutedKeyspace create -> {
                write(head(to, CREATE_ROUTED_KEYSPACE), create.keyspace());
                create.route().write(to);
            }
            case Command.CreatePartitionedKeyspace create -> {
                write(head(to, CREATE_PARTITIONED_KEYSPACE), create.keyspace());
                to.varint(create.depth()).list(create.groups(), route -> route.write(to));
            }
            case Command.ChangeRing(GroupId ring, RingChange change) ->
                    RingCodec.write(head(to, CHANGE_RING).varint(ring.value()), change);
            case Command.SetZones(Zones zones) -> zones.write(head(to, SET_ZONES));
            case Command.RecordLosses(List<KeyspaceLoss> losses) ->
                    head(to, RECORD_LOSSES).list(losses, loss -> loss.write(to));
            case Command.AdoptDirectory(Bytes directory) ->
                    head(to, ADOPT_DIRECTORY).sized(directory);
            case Command.SetSites(Sites sites) -> sites.write(head(to, SET_SITES));
            case Command.ChangePlacement(PlacementChange change) ->
                    change.write(head(to, CHANGE_PLACEMENT));
            case Command.AlterKeyspace alter -> write(to, ALTER_KEYSPACE, alter);
            case Command.AlterRing alter -> {
                write(to, ALTER_RING, alter.keyspace());
                RingCodec.write(to, alter.target());
            }
            case Command.DeleteKeyspace delete ->
                    head(to, DELETE_KEYSPACE).varint(delete.keyspace());
            case Command.ExpireLeases due -> head(to, EXPIRE_LEASES).varint(due.nanos());
            case Command.RaiseVersion raise -> head(to, RAISE_VERSION).varint(raise.version());
            case Command.BeginHistory() -> head(to, BEGIN_HISTORY);
            case Command.SetHistoryId(long id) -> head(to, SET_HISTORY_ID).fixedLong(id);
            case Command.By by -> write(to, by);
            case Command.ChangeAccounts(AccountChange change) ->
                    AccountCodec.write(head(to, CHANGE_ACCOUNTS), change);
            case Command.SetRights(Accounts copy) ->
                    head(to, SET_RIGHTS).raw(AccountCodec.encode(copy));
            case Command.Once once ->
                    head(to, ONCE, takesLocks(once.change()) ? ACROSS_GROUPS : NO_FLAGS)
                            .varint(once.client())
                            .varint(once.sequence())
                            .varint(once.sequence() - once.lowestUnanswered())
                            .sized(once.change());
        }
        return to.done();
    }

    /**
     * Encodes a command together with its user. Always sets the flag that tells replicas to apply
     * the command by the rules of cluster version 2. That is safe, because users exist only in
     * later cluster versions.
     */
    private static void write(RowWriter to, Command.By by) {
        Bytes command = encode(by.command());
        int flags =
                BY_RULES_OF_VERSION_2
                        | (dependsOnTime(command) ? TIMED : NO_FLAGS)
                        | (isBulkDelete(command) ? IN_BULK : NO_FLAGS)
                        | (takesLocks(command) ? ACROSS_GROUPS : NO_FLAGS)
                        | (by.purpose() == Command.Purpose.LOCK ? FOR_LOCK : NO_FLAGS);
        by.caller().write(head(to, BY, flags)).raw(command);
    }

    private static void write(RowWriter to, Command.CreateKeyspace create) {
        create.limits().write(to.text(create.name()).choice(create.replication()));
    }

    private static Command.CreateKeyspace readCreateKeyspace(RowReader reader) {
        String name = Keyspace.name(reader, reader.sized());
        var replication = reader.choice(Keyspace.Replication.values(), "code");
        return new Command.CreateKeyspace(name, replication, KeyspaceLimits.read(reader));
    }

    static RowWriter head(RowWriter to, int kind) {
        return head(to, kind, NO_FLAGS);
    }

    private static RowWriter head(RowWriter to, int kind, int flags) {
        return to.unsignedByte(kind).unsignedByte(flags);
    }

    private static int flags(Command.Order order) {
        return order == Command.Order.ANY ? UNORDERED : NO_FLAGS;
    }

    private static void write(RowWriter to, int kind, Command.AlterKeyspace alter) {
        head(to, kind, flags(alter.limits())).varint(alter.keyspace());
        alter.limits().keysMax().ifPresent(to::varint);
        alter.limits().bytesMax().ifPresent(to::varint);
        alter.limits().valueBytesMax().ifPresent(to::varint);
        alter.limits().historyBytesMax().ifPresent(to::varint);
    }

    private static int flags(KeyspaceLimits.Alteration limits) {
        return (limits.keysMax().isPresent() ? KEYS_MAX : NO_FLAGS)
                | (limits.bytesMax().isPresent() ? BYTES_MAX : NO_FLAGS)
                | (limits.valueBytesMax().isPresent() ? VALUE_BYTES_MAX : NO_FLAGS)
                | (limits.historyBytesMax().isPresent() ? HISTORY_BYTES_MAX : NO_FLAGS);
    }

    /** The initial buffer size: enough for frequent commands. The buffer grows for others. */
    private static int expectedBytes(Command command) {
        int numbers = 5 * Varints.BYTES_MAX;
        if (command instanceof Command.Put put)
            return numbers + put.key().size() + put.value().size();
        if (command instanceof Command.Fenced fenced)
            return numbers + fenced.fence().key().size() + expectedBytes(fenced.change());
        if (command instanceof Command.Once once) return numbers + once.change().size();
        if (command instanceof Command.By by) return numbers + expectedBytes(by.command());
        return command instanceof Command.Write || command instanceof Command.TxnStep
                ? 256
                : numbers;
    }

    /** Decodes a command. Its keys and values share the array of {@code bytes}. */
    public static Command decode(Bytes bytes) {
        RowReader reader = new RowReader(bytes, "a command");
        int format = reader.unsignedByte();
        if (format != FORMAT) throw reader.malformed("has the unknown format " + format);
        int kind = reader.unsignedByte();
        try {
            Command command =
                    kind < CLOCK ? OperationCodec.readWrite(reader, kind) : decode(reader, kind);
            reader.end();
            return command;
        } catch (IllegalArgumentException invalid) {
            throw reader.malformed("is invalid: " + invalid.getMessage());
        }
    }

    private static Command decode(RowReader reader, int kind) {
        int flags = reader.unsignedByte() & ~BY_RULES_OF_VERSION_2;
        if ((flags & ~flagsOf(kind)) != 0) {
            throw reader.malformed("has the unknown flags " + flags);
        }
        return switch (kind) {
            case BULK_DELETE -> new Command.BulkDelete(Keys.Range.read(reader));
            case CLOCK -> new Command.Clock(reader.varint());
            case REGISTER_CLIENT -> {
                var order = flags == UNORDERED ? Command.Order.ANY : Command.Order.BY_SEQUENCE;
                yield new Command.RegisterClient(reader.varint(), order);
            }
            case KEEP_ALIVE_CLIENT -> new Command.KeepAliveClient(reader.varint());
            case UNREGISTER_CLIENT -> new Command.UnregisterClient(reader.varint());
            case ONCE -> {
                long client = reader.varint();
                long sequence = reader.varint();
                long lowest = sequence - reader.varint();
                Bytes change = reader.sized();
                if (takesLocks(change) != ((flags & ACROSS_GROUPS) != 0))
                    throw reader.malformed("has a flag that its change does not match");
                yield new Command.Once(client, sequence, lowest, change);
            }
            case GRANT_LEASE -> new Command.GrantLease(reader.varint(), reader.varint());
            case KEEP_ALIVE_LEASE -> new Command.KeepAliveLease(reader.varint());
            case LEASE_TIME_TO_LIVE -> new Command.LeaseTimeToLive(reader.varint());
            case REVOKE_LEASE -> new Command.RevokeLease(reader.varint());
            case COMPACT ->
                    flags == BY_AGE
                            ? new Command.CompactOlder(reader.varint())
                            : new Command.Compact(reader.varint());
            case COMPARE_DIGESTS -> new Command.CompareDigests(DigestReports.read(reader));
            case SKIP_REVISIONS -> new Command.SkipRevisions(reader.varint());
            case LOAD -> LoadCodec.read(reader);
            case HOLD_HISTORY ->
                    new Command.HoldHistory(reader.intVarint(), reader.fixedLong(), reader.flag());
            case RECORD_REVISION ->
                    new Command.RecordRevision(
                            Keyspace.name(reader, reader.sized()), reader.varint());
            case KEEP_STATE -> new Command.KeepState(reader.node());
            case CREATE_KEYSPACE -> readCreateKeyspace(reader);
            case CREATE_ROUTED_KEYSPACE ->
                    new Command.CreateRoutedKeyspace(
                            readCreateKeyspace(reader), Route.read(reader));
            case CREATE_PARTITIONED_KEYSPACE ->
                    new Command.CreatePartitionedKeyspace(
                            readCreateKeyspace(reader),
                            reader.intVarint(),
                            reader.list(() -> Route.readPlaced(reader)));
            case CHANGE_RING -> new Command.ChangeRing(group(reader), RingCodec.change(reader));
            case SET_ZONES -> new Command.SetZones(Zones.read(reader));
            case RECORD_LOSSES ->
                    new Command.RecordLosses(reader.list(() -> KeyspaceLoss.read(reader)));
            case ADOPT_DIRECTORY -> new Command.AdoptDirectory(reader.sized());
            case SET_SITES -> new Command.SetSites(Sites.read(reader));
            case CHANGE_PLACEMENT -> new Command.ChangePlacement(PlacementChange.read(reader));
            case ALTER_KEYSPACE -> alteration(reader, flags);
            case ALTER_RING ->
                    new Command.AlterRing(alteration(reader, flags), RingCodec.target(reader));
            case DELETE_KEYSPACE -> new Command.DeleteKeyspace(reader.intVarint());
            case EXPIRE_LEASES -> new Command.ExpireLeases(reader.varint());
            case BY ->
                    new Command.By(
                            Caller.read(reader),
                            (flags & FOR_LOCK) == 0 ? Command.Purpose.DIRECT : Command.Purpose.LOCK,
                            decode(reader.rest()));
            case CHANGE_ACCOUNTS -> new Command.ChangeAccounts(AccountCodec.change(reader));
            case SET_RIGHTS -> new Command.SetRights(AccountCodec.decode(reader.rest()));
            case BEGIN_HISTORY -> new Command.BeginHistory();
            case SET_HISTORY_ID -> new Command.SetHistoryId(reader.fixedLong());
            case RAISE_VERSION -> new Command.RaiseVersion(reader.intVarint());
            default -> TxnCodec.read(reader, kind);
        };
    }

    /** Reads the id of a group, which is never 0. */
    public static GroupId group(RowReader from) {
        int number = from.intVarint();
        if (number == 0) throw from.malformed("names the group 0");
        return new GroupId(number);
    }

    private static int flagsOf(int kind) {
        return switch (kind) {
            case REGISTER_CLIENT -> UNORDERED;
            case COMPACT -> BY_AGE;
            case BY -> TIMED | FOR_LOCK | IN_BULK | ACROSS_GROUPS;
            case ONCE -> ACROSS_GROUPS;
            case ALTER_KEYSPACE -> KEYS_MAX | BYTES_MAX | VALUE_BYTES_MAX | HISTORY_BYTES_MAX;
            case ALTER_RING -> KEYS_MAX | BYTES_MAX | VALUE_BYTES_MAX;
            default -> NO_FLAGS;
        };
    }

    private static Command.AlterKeyspace alteration(RowReader reader, int flags) {
        int keyspace = reader.intVarint();
        OptionalLong keysMax = limit(reader, flags & KEYS_MAX);
        OptionalLong bytesMax = limit(reader, flags & BYTES_MAX);
        OptionalLong valueBytesMax = limit(reader, flags & VALUE_BYTES_MAX);
        OptionalLong historyBytesMax = limit(reader, flags & HISTORY_BYTES_MAX);
        return new Command.AlterKeyspace(
                keyspace,
                new KeyspaceLimits.Alteration(keysMax, bytesMax, valueBytesMax, historyBytesMax));
    }

    private static OptionalLong limit(RowReader reader, int flag) {
        return flag == NO_FLAGS ? OptionalLong.empty() : OptionalLong.of(reader.varint());
    }

    /** Decodes a step of two-phase commit from any source; empty if the bytes are not one. */
    public static Optional<Command.TxnStep> readStep(Bytes bytes) {
        return RowReader.untrusted(
                bytes,
                from -> {
                    int format = from.unsignedByte();
                    int kind = from.unsignedByte();
                    if (format == FORMAT
                            && from.unsignedByte() == NO_FLAGS
                            && TxnCodec.read(from, kind) instanceof Command.TxnStep step)
                        return step;
                    throw from.malformed("is no step of a transaction");
                });
    }

    /** Decodes a command that must be a write, with its fencing token if it has one. */
    public static Command.Write decodeWrite(Bytes bytes) {
        if (decode(bytes) instanceof Command.Write write) return write;
        throw new InvariantViolation("a client's command is no change: " + bytes);
    }

    /** Which cluster version's rules the state machine must use to apply this encoded command. */
    public static ApplyRules rules(Bytes command) {
        return command.size() <= FLAGS_AT || (command.at(FLAGS_AT) & BY_RULES_OF_VERSION_2) == 0
                ? ApplyRules.OF_VERSION_1
                : ApplyRules.OF_VERSION_2;
    }

    /** Whether a command's result may differ between cluster versions 1 and 2. */
    public static boolean hasNewerRules(Bytes command) {
        if (needsUsers(command)) return false;
        return dependsOnTime(command)
                || (command.size() > FLAGS_AT && OperationCodec.hasRanges(command.at(1)));
    }

    /**
     * From cluster version 2 on, sets a flag in an encoded command, so that all replicas apply it
     * with the semantics of version 2 instead of version 1.
     */
    public static Bytes byRulesOf(int clusterVersion, Bytes command) {
        if (clusterVersion < 2) return command;
        byte[] flagged = command.toArray();
        flagged[FLAGS_AT] |= (byte) BY_RULES_OF_VERSION_2;
        return Bytes.wrap(flagged);
    }

    /**
     * Whether an encoded command's effect depends on the replicated clock, so that the leader
     * should log a {@link Command.Clock} right before it.
     */
    public static boolean dependsOnTime(Bytes command) {
        if (command.size() <= 2) return false;
        int kind = command.at(1);
        int flags = command.at(FLAGS_AT) & ~BY_RULES_OF_VERSION_2;
        if (kind < CLOCK) return OperationCodec.hasTtl(flags);
        if (needsUsers(command)) return kind == BY && (flags & TIMED) != 0;
        if (kind == LOAD) return true; // Its last step renews the leases.
        if (kind == HOLD_HISTORY) return true;
        boolean isToARevision = kind == COMPACT && flags == NO_FLAGS;
        boolean isInternal =
                kind == COMPARE_DIGESTS
                        || kind == RAISE_VERSION
                        || kind == EXPIRE_LEASES
                        || kind == KEEP_STATE
                        || kind == SET_SITES;
        return kind > CLOCK && kind < BULK_DELETE && !isToARevision && !isInternal;
    }

    /** An upper bound on how many keys with a time to live this encoded command puts. */
    public static int ttlPuts(Bytes command) {
        if (!dependsOnTime(command)) return 0;
        return switch (decode(command).withoutUser()) {
            case Command.Once once -> ttlPuts(once.change());
            case Command.Fenced fenced -> OperationCodec.ttlPuts(fenced.change());
            case Command.Change change -> OperationCodec.ttlPuts(change);
            case Command _ -> 0;
        };
    }

    /**
     * Whether an encoded command is a {@link Command.CompareDigests}. Such a command must be the
     * last in its batch, because the comparison needs the state's hash right after that command.
     */
    public static boolean comparesDigests(Bytes command) {
        return command.size() > 1 && command.at(1) == COMPARE_DIGESTS;
    }

    public static boolean setsSites(Bytes command) {
        return command.size() > 1 && command.at(1) == SET_SITES;
    }

    /** Whether an encoded command publishes the key with which a member signs its tokens. */
    public static boolean addsSigningKey(Bytes command) {
        return hasKind(command, CHANGE_ACCOUNTS)
                && decode(command).withoutUser()
                        instanceof Command.ChangeAccounts(AccountChange.AddSigningKey _);
    }

    /** Whether an encoded command is a {@link Command.BulkDelete}, with or without a user. */
    public static boolean isBulkDelete(Bytes command) {
        return command.size() > FLAGS_AT
                && (command.at(1) == BULK_DELETE
                        || (command.at(1) == BY && (command.at(FLAGS_AT) & IN_BULK) != 0));
    }

    /**
     * Whether an encoded command is a {@link Command.SkipRevisions}, even one wrapped with the user
     * who sent it.
     */
    public static boolean skipsRevisions(Bytes command) {
        return hasKind(command, SKIP_REVISIONS);
    }

    /** Whether an encoded command is a step of a load, or changes a limit on history. */
    public static boolean needsTenants(Bytes command) {
        return hasKind(command, LOAD)
                || (hasKind(command, ALTER_KEYSPACE)
                        && decode(command).withoutUser() instanceof Command.AlterKeyspace alter
                        && alter.limits().historyBytesMax().isPresent());
    }

    /** False if an encoded command is of a kind that puts no key. */
    static boolean mayPut(Bytes command) {
        return command.size() > FLAGS_AT
                && (command.at(1) < CLOCK || command.at(1) == ONCE || command.at(1) == BY);
    }

    private static boolean hasKind(Bytes command, int kind) {
        if (command.size() <= FLAGS_AT) return false;
        if (command.at(1) != BY) return command.at(1) == kind;
        var reader = new RowReader(command.slice(FLAGS_AT + 1, command.size()), "a command");
        Caller.read(reader); // Skips the user.
        return hasKind(reader.rest(), kind);
    }

    /** Whether an encoded command requires {@link ClusterVersion#WITH_USERS} or later. */
    public static boolean needsUsers(Bytes command) {
        return command.size() > 1 && command.at(1) >= BY && command.at(1) <= SET_RIGHTS;
    }

    /** Whether an encoded command is a {@link Command.MultiTxn} or a {@link Command.TxnStep}. */
    public static boolean isAcrossGroups(Bytes command) {
        if (command.size() <= FLAGS_AT) return false;
        int kind = command.at(1);
        return (kind == BY || kind == ONCE)
                ? (command.at(FLAGS_AT) & ACROSS_GROUPS) != 0
                : (kind >= TxnCodec.MULTI_TXN && kind <= TxnCodec.RELEASE)
                        || kind == TxnCodec.TERMINATE;
    }

    /** Whether an encoded command may lock keys: it begins or prepares a two-phase commit. */
    public static boolean takesLocks(Bytes command) {
        return isAcrossGroups(command) && command.at(1) <= TxnCodec.PREPARE;
    }

    /** Whether an encoded command is a two-phase commit step that comes after the votes. */
    public static boolean endsTxn(Bytes command) {
        return isAcrossGroups(command) && !takesLocks(command);
    }

    /** Whether this encoded command is a two-phase commit step that other groups wait for. */
    public static boolean isAwaitedByOtherGroups(Bytes command) {
        return isAcrossGroups(command) && command.at(1) <= TxnCodec.FINISH;
    }
}
