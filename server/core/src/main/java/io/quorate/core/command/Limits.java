package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Limits on commands. A node checks them before it proposes a command, and never when it applies
 * one, because every replica has to apply what the log contains, whatever its own limits are.
 */
public final class Limits {

    /** The longest key, in bytes. Each key is stored in up to three rows, and in their indexes. */
    public static final int KEY_BYTES_MAX = 8_192;

    /** The longest value, in bytes, as in etcd. Messages, batches and caches never split values. */
    public static final int VALUE_BYTES_MAX = 3 << 19;

    /** The byte limit for one element of a set. The same limit applies to the whole set. */
    public static final int ELEMENT_BYTES_MAX = 1 << 20;

    /** The longest put or transaction in its encoded form, in bytes. */
    static final int CHANGE_BYTES_MAX = VALUE_BYTES_MAX + KEY_BYTES_MAX + 64;

    /** What the name and the roles of an external user add to a command. */
    private static final int EXTERNAL_USER_BYTES_MAX = 1_300;

    /**
     * The size limit of a command, in bytes. It allows for the largest change, a fencing token, and
     * the headers that hold the user and the exactly-once sequence number.
     */
    public static final int COMMAND_BYTES_MAX =
            CHANGE_BYTES_MAX + KEY_BYTES_MAX + 96 + EXTERNAL_USER_BYTES_MAX;

    /** The longest command before cluster version 5, when values were limited to 1 MiB. */
    private static final int OLD_COMMAND_BYTES_MAX =
            COMMAND_BYTES_MAX - EXTERNAL_USER_BYTES_MAX - VALUE_BYTES_MAX + (1 << 20);

    /**
     * The most bytes of entries to give to one {@code KeyValueMachine.apply}. While a batch is
     * written, memory holds three copies of it, and the event loop does nothing else.
     */
    public static final int APPLY_BYTES_MAX = 4 << 20;

    /**
     * An apply batch ends once its entries have touched this many bytes of rows, because even a
     * tiny entry may delete, read or return megabytes.
     */
    public static final int APPLY_WORK_BYTES_MAX = 4 << 20;

    /**
     * A step of a load ends once it has read this many bytes of rows, as {@code BatchCost} counts
     * them. Changing the limit, or how they are counted, would make replicas diverge.
     */
    public static final int LOAD_WORK_BYTES_MAX = 2 << 20;

    /** How many operations or conditions one list of a transaction may hold. */
    public static final int TXN_LIST_MAX = 128;

    /** How many operations and conditions a transaction may hold in all, nested ones included. */
    public static final int TXN_TOTAL_MAX = 512;

    /** The maximum nesting depth of transactions. One without nested transactions has depth 1. */
    public static final int TXN_DEPTH_MAX = 32;

    /** How many groups a transaction may have parts in. */
    public static final int TXN_GROUPS_MAX = 16;

    /** The most keys one log entry may read in ranges. Changing it would make replicas diverge. */
    public static final int ENTRY_KEYS_MAX = 10_000;

    /**
     * How many bytes of stored values one log entry may overwrite, delete or return. A single value
     * may be larger. Changing the limit would make replicas diverge.
     */
    public static final int ENTRY_BYTES_MAX = 2 << 20;

    /**
     * How many bytes of stored values a transaction may overwrite or delete, from cluster version 9
     * on. They are copied into the history. Changing the limit would make replicas diverge.
     */
    public static final int TXN_ENDED_BYTES_MAX = 16 << 20;

    /**
     * How many stored bytes a replica may read to apply one log entry, from cluster version 2 on. A
     * slow disk reads that in tenths of a second. Changing the limit would make replicas diverge.
     */
    public static final int ENTRY_READ_BYTES_MAX = 64 << 20;

    /**
     * The smallest value that a store may keep in a blob file, apart from its key. For smaller
     * values, reads would lose too much. Changing it would make replicas diverge.
     */
    public static final int LARGE_VALUE_BYTES_MIN = 2 << 10;

    /**
     * What the lookup of a large value counts toward {@link #ENTRY_READ_BYTES_MAX}, from cluster
     * version 10 on. It takes as long as a scan of this many bytes. Changing it would make replicas
     * diverge.
     */
    public static final int LARGE_VALUE_LOOKUP_BYTES = 24 << 10;

    /**
     * How many bytes of keys one log entry may delete, from cluster version 2 on. Each deleted key
     * is copied into up to four rows of the store's write batch. Changing the limit would make
     * replicas of different releases diverge.
     */
    public static final int ENTRY_KEY_BYTES_MAX = 4 << 20;

    /**
     * How many keys a bulk delete may remove. The delete blocks later log entries, including lease
     * renewals, so it must end within seconds. Changing the limit would make replicas diverge.
     */
    public static final int BULK_KEYS_MAX = 200_000;

    /** The most key and value bytes in one bulk delete, since a watch may buffer them all. */
    public static final int BULK_BYTES_MAX = 128 << 20;

    /**
     * How many bytes of leased keys a bulk delete may remove; all are held in memory at once. Each
     * counts as its length plus {@link #BULK_LEASED_KEY_BYTES}.
     */
    public static final int BULK_LEASED_BYTES_MAX = 8 << 20;

    public static final int BULK_LEASED_KEY_BYTES = 128;

    /** The most bytes of keys and values that a sorted range read keeps in memory. */
    public static final int SORTED_BYTES_MAX = 16 << 20;

    /** The highest sequence number that a client may give a write. */
    public static final long SEQUENCE_MAX = (1L << 62) - 1;

    /** How many registered clients there may be. Each takes about 200 bytes of memory. */
    public static final int CLIENTS_MAX = 100_000;

    /** The highest id of a lease that a client is granted. A loaded lease may have any id. */
    public static final long LEASE_ID_MAX = (1L << 62) - 1;

    /** How many leases there may be. Each takes about 100 bytes of memory. */
    public static final int LEASES_MAX = 100_000;

    /**
     * How many leases, and how many registered clients, are allowed beyond the normal limits. This
     * reserve is only for users who own few leases or clients so far. Changing this number would
     * make replicas diverge.
     */
    public static final int RESERVE_FOR_OTHERS = 20_000;

    /**
     * The highest floor of revisions that an operator may give. Half of the numbers that JSON holds
     * exactly lie above it.
     */
    public static final long REVISION_FLOOR_MAX = 1L << 52;

    /**
     * The highest revision that {@code SkipRevisions} may skip to. A restore or failover adds more
     * than this limit to the revision. So even restoring a backup from before a skip reuses no
     * revision. Changing the limit would make replicas diverge.
     */
    public static final long SKIPPED_REVISION_MAX = 1L << 32;

    /**
     * The most keyspaces in a cluster. Each takes about 200 bytes of memory. Do not change this
     * limit: replicas with different limits would diverge.
     */
    public static final int KEYSPACES_MAX = 10_000;

    /**
     * How many keys of a deleted keyspace one log entry removes. The limit is low, so that other
     * writes are not held up. Changing the limit would make replicas diverge.
     */
    public static final int REMOVED_KEYS_MAX = 1_000;

    /**
     * The most leases and attached keys that one log entry may expire. Expiring this many takes
     * tens of milliseconds. Do not change the limit: replicas with different limits would diverge.
     */
    public static final int EXPIRED_KEYS_MAX = 2_000;

    /**
     * How many exactly-once writes a client may have whose responses it has not yet confirmed.
     * Their outcomes are cached for retries.
     */
    public static final int UNANSWERED_MAX = 1_024;

    /** The largest encoded result that is cached for retries of an exactly-once write, in bytes. */
    public static final int OUTCOME_BYTES_MAX = 64 << 10;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** The shortest TTL of a lease, and of a client's registration for exactly-once writes. */
    public static final long TTL_NANOS_MIN = NANOS_PER_SECOND;

    /** The longest time to live of a key, and of a client's exactly-once registration. */
    public static final long TTL_NANOS_MAX = 30 * 24 * 3_600 * NANOS_PER_SECOND;

    /** The longest time to live of a lease, as in etcd: about 285 years. */
    public static final long LEASE_TTL_NANOS_MAX = 9_000_000_000L * NANOS_PER_SECOND;

    private Limits() {}

    /** Whether an encoded command needs {@link ClusterVersion#WITH_HIGHER_LIMITS}. */
    public static boolean exceedsOldLimits(Bytes command) {
        return command.size() > OLD_COMMAND_BYTES_MAX
                || CommandCodec.isBulkDelete(command)
                || (CommandCodec.dependsOnTime(command)
                        && CommandCodec.decode(command).withoutUser()
                                instanceof Command.GrantLease grant
                        && grant.ttlNanos() > TTL_NANOS_MAX);
    }

    /**
     * Whether an encoded command puts a key on a lease above {@link #LEASE_ID_MAX}. Before {@link
     * ClusterVersion#WITH_TENANTS} such a lease is a key's own, and a replica would not refuse it.
     */
    public static boolean putsOnHighLease(Bytes command) {
        return CommandCodec.mayPut(command) && putsOnHighLease(CommandCodec.decode(command));
    }

    private static boolean putsOnHighLease(Command command) {
        return switch (command.withoutUser()) {
            case Command.Once once -> putsOnHighLease(once.change());
            case Command.Fenced fenced -> putsOnHighLease(fenced.change());
            case Command.Put put -> put.lease() > LEASE_ID_MAX;
            case Command.Txn txn ->
                    Stream.concat(txn.success().stream(), txn.failure().stream())
                            .anyMatch(its ->
                                    its instanceof Command nested && putsOnHighLease(nested));
            case Command _ -> false;
        };
    }

    /** Why a node must not propose a command, as an error message; empty if it is valid. */
    public static Optional<String> whyInvalid(Command command) {
        return switch (command) {
            case Command.Put put ->
                    whyInvalid(put.key(), put.value()).or(() -> whyInvalidLeaseOrTtl(put));
            case Command.Delete delete -> whyInvalid(delete.keys());
            case Command.BulkDelete delete -> whyInvalid(delete.keys());
            case Command.Txn txn -> TxnLimits.whyInvalid(txn);
            case Command.MultiTxn txn -> TxnLimits.whyInvalid(txn);
            case Command.TxnStep _ -> Optional.of("clients cannot take steps of two-phase commit");
            case Command.Fenced fenced ->
                    whyInvalid(fenced.fence()).or(() -> whyInvalid(fenced.change()));
            case Command.Once once -> whyInvalid(once);
            case Command.RegisterClient register ->
                    whyInvalidTtl(register.ttlNanos(), TTL_NANOS_MAX);
            case Command.KeepAliveClient keep -> whyInvalidClient(keep.client());
            case Command.UnregisterClient unregister -> whyInvalidClient(unregister.client());
            case Command.GrantLease grant ->
                    whyInvalidClientLease(grant.lease())
                            .or(() -> whyInvalidTtl(grant.ttlNanos(), LEASE_TTL_NANOS_MAX));
            case Command.KeepAliveLease keep -> whyInvalidLease(keep.lease());
            case Command.LeaseTimeToLive query -> whyInvalidLease(query.lease());
            case Command.RevokeLease revoke -> whyInvalidLease(revoke.lease());
            case Command.Compact compact -> whyInvalidRevision(compact.revision());
            case Command.HoldHistory _ -> Optional.empty();
            case Command.Load load -> LoadLimits.whyInvalid(load);
            case Command.CompactOlder _ -> Optional.of("clients cannot compact by age");
            case Command.SkipRevisions(long revision) ->
                    revision < 1 || revision > SKIPPED_REVISION_MAX
                            ? Optional.of("a skip leads to a revision of 1 to 2^32")
                            : Optional.empty();
            case Command.CreateKeyspace create ->
                    Keyspaces.whyInvalidName(create.name()).or(create.limits()::whyInvalid);
            case Command.CreateRoutedKeyspace create ->
                    whyInvalid(create.keyspace()).or(() -> LoadLimits.whyInvalid(create.route()));
            case Command.CreatePartitionedKeyspace create ->
                    whyInvalid(create.keyspace())
                            .or(() -> Partition.whyInvalid(create.groups().size(), create.depth()));
            case Command.AlterKeyspace alter -> alter.limits().whyInvalid();
            case Command.AlterRing alter ->
                    alter.target().isEmpty()
                            ? whyInvalid(alter.keyspace())
                            : KeyspaceLimits.NONE.altered(alter.keyspace().limits()).whyInvalid();
            case Command.DeleteKeyspace delete ->
                    delete.keyspace() == Keyspaces.DEFAULT
                            ? Optional.of("the default keyspace cannot be deleted")
                            : Optional.empty();
            case Command.Clock _, Command.ExpireLeases _ ->
                    Optional.of("clients cannot set the time");
            case Command.By by -> whyInvalid(by.command());
            case Command.ChangeAccounts(AccountChange change) -> AccountLimits.whyInvalid(change);
            case Command.SetRights _ -> Optional.of("clients cannot copy rights");
            case Command.ChangeRing _ -> Optional.of("clients cannot change rings");
            case Command.SetZones _ -> Optional.of("clients cannot set zones");
            case Command.RecordRevision _ -> Optional.of("clients cannot record revisions");
            case Command.RecordLosses _ -> Optional.of("clients cannot record losses");
            case Command.AdoptDirectory _ -> Optional.of("clients cannot set the directory");
            case Command.SetSites _ -> Optional.of("clients cannot set sites");
            case Command.ChangePlacement _ -> Optional.of("clients cannot change the placement");
            case Command.BeginHistory _ -> Optional.of("clients cannot begin a history");
            case Command.SetHistoryId _ -> Optional.of("clients cannot set the history's id");
            case Command.KeepState _ -> Optional.of("clients cannot choose a state");
            case Command.CompareDigests _ -> Optional.of("clients cannot report digests");
            case Command.RaiseVersion _ ->
                    Optional.of("clients cannot raise the cluster's version");
        };
    }

    private static Optional<String> whyInvalid(Command.Once once) {
        Optional<String> badClient = whyInvalidClient(once.client());
        if (badClient.isPresent()) return badClient;
        if (once.sequence() < 1 || once.sequence() > SEQUENCE_MAX) {
            return Optional.of("a sequence is at least 1 and less than 2^62");
        }
        if (once.lowestUnanswered() < 1 || once.lowestUnanswered() > once.sequence()) {
            return Optional.of(
                    "the lowest unanswered sequence is between 1 and the write's own sequence");
        }
        return whyInvalid(CommandCodec.decodeWrite(once.change()));
    }

    private static Optional<String> whyInvalid(Fence fence) {
        if (fence.createRevision() < 1) {
            return Optional.of("a fence's revision is 1 to 2^63 - 1");
        }
        return whyInvalidKey(fence.key()).map(why -> "the fence: " + why);
    }

    private static Optional<String> whyInvalidClient(long client) {
        return client < 1 ? Optional.of("a client's id is 1 to 2^63 - 1") : Optional.empty();
    }

    private static Optional<String> whyInvalidLeaseOrTtl(Command.Put put) {
        if (put.ttlNanos() == 0) return whyInvalidLease(put.lease());
        if (put.lease() != 0) {
            return Optional.of("a key has either a lease or a time to live, not both");
        }
        return whyInvalidTtl(put.ttlNanos(), TTL_NANOS_MAX);
    }

    /** Checks a client's lease id. Ids from 2^62 up are reserved for the leases behind key TTLs. */
    private static Optional<String> whyInvalidClientLease(long lease) {
        return lease < 0 || lease > LEASE_ID_MAX
                ? Optional.of("the id of a lease that clients use is less than 2^62")
                : Optional.empty();
    }

    private static Optional<String> whyInvalidLease(long lease) {
        return lease < 0 ? Optional.of("a lease's id is less than 2^63") : Optional.empty();
    }

    /** Why a time to live is out of bounds; empty if it is not. */
    public static Optional<String> whyInvalidTtl(long nanos, long nanosMax) {
        if (nanos >= TTL_NANOS_MIN && nanos <= nanosMax) return Optional.empty();
        String bounds = TTL_NANOS_MIN / NANOS_PER_SECOND + " to " + nanosMax / NANOS_PER_SECOND;
        return Optional.of("a time to live is " + bounds + " seconds");
    }

    private static Optional<String> whyInvalidRevision(long revision) {
        return revision < 1 ? Optional.of("a revision is 1 to 2^63 - 1") : Optional.empty();
    }

    /** Why an operation's key or range is invalid; empty if it is valid. */
    public static Optional<String> whyInvalid(Keys keys) {
        return switch (keys) {
            case Keys.One one -> whyInvalidKey(one.key());
            case Keys.Range range ->
                    whyInvalidBound(range.start()).or(() -> whyInvalidBound(range.endOrEmpty()));
        };
    }

    /** Why a key must not be stored with this value; empty if it may be. */
    public static Optional<String> whyInvalid(Bytes key, Bytes value) {
        Optional<String> badKey = whyInvalidKey(key);
        return badKey.isPresent() ? badKey : whyInvalidValue(value);
    }

    /** Why these bytes cannot be a value; empty if they can. */
    static Optional<String> whyInvalidValue(Bytes value) {
        return whyTooLong("the value", value.size(), "bytes", VALUE_BYTES_MAX);
    }

    /** Why these bytes cannot be a key; empty if they can. */
    public static Optional<String> whyInvalidKey(Bytes key) {
        if (key.isEmpty()) return Optional.of("the key is empty");
        return whyInvalidBound(key);
    }

    /** Why these bytes cannot be a bound of a range; empty if they can. Empty bytes are valid. */
    public static Optional<String> whyInvalidBound(Bytes key) {
        return whyTooLong("the key", key.size(), "bytes", KEY_BYTES_MAX);
    }

    static Optional<String> whyTooLong(String what, int size, String unit, int max) {
        if (size <= max) return Optional.empty();
        return Optional.of(what + " has " + size + " " + unit + ", and the limit is " + max);
    }
}
