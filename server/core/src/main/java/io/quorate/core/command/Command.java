package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;

import java.util.List;
import java.util.Optional;

/** A command that a log entry carries for the state machine. */
public sealed interface Command {

    /** This command without the {@link By} wrapper that names its user, if it has one. */
    default Command withoutUser() {
        return this instanceof By by ? by.command() : this;
    }

    /** A command that only members propose, never on behalf of a user. */
    sealed interface Internal extends Command {}

    /** A command that changes keys: a plain change, a fenced one, or a cross-group transaction. */
    sealed interface Write extends Command {}

    /** A command that changes keys, and that a transaction may contain. */
    sealed interface Change extends Write, Operation {}

    /** A change that takes effect only if its fencing token is valid when the entry is applied. */
    record Fenced(Fence fence, Change change) implements Write {}

    /**
     * Stores a value under a key.
     *
     * @param lease the lease to attach the key to; 0 for none
     * @param ttlNanos the key's time to live (TTL) by the group's replicated clock, or 0 for no
     *     limit. Another put restarts the TTL. The state machine implements a TTL as a private
     *     lease for the key
     */
    record Put(int keyspace, Bytes key, Bytes value, long lease, long ttlNanos, Previous previous)
            implements Change {

        public Put(int keyspace, Bytes key, Bytes value, long lease, Previous previous) {
            this(keyspace, key, value, lease, 0, previous);
        }

        /** A put that has no lease and does not ask for the key's previous version. */
        public Put(int keyspace, Bytes key, Bytes value) {
            this(keyspace, key, value, 0, Previous.LEFT_OUT);
        }
    }

    record Delete(Keys keys, Previous previous) implements Change {

        /** A delete of one key that does not return the previous version. */
        public Delete(int keyspace, Bytes key) {
            this(new Keys.One(keyspace, key), Previous.LEFT_OUT);
        }
    }

    /** Atomically deletes a range too large for a {@link Delete}. Since cluster version 5. */
    record BulkDelete(Keys.Range keys) implements Command {}

    /**
     * A transaction: runs the {@code success} operations if all compares hold beforehand, or else
     * the {@code failure} operations. They run atomically: all of them or, if the command is
     * refused, none. Each operation sees the effects of the earlier ones. All changes get the same
     * revision.
     */
    record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
            implements Change {}

    /**
     * Begins a transaction across groups, in the log of the coordinating group. It has one part
     * (compares and operations) per group, and either all parts take effect or none. A transaction
     * with a single part needs no further entry. Exists from {@link ClusterVersion#WITH_MULTI_TXNS}
     * on.
     *
     * @param parts ascending by group. The first is the coordinator's own
     */
    record MultiTxn(List<TxnPart> parts) implements Write {

        /**
         * The other groups in which this transaction writes, if {@code part} writes too; otherwise
         * empty. Used to check that a backup has either all of the transaction's writes or none.
         */
        public List<GroupId> writersBeside(TxnPart part) {
            return parts.stream()
                    .filter(other -> part.writes() && other.writes())
                    .map(TxnPart::group)
                    .filter(group -> !group.equals(part.group()))
                    .toList();
        }
    }

    /** A step of two-phase commit. A step that a leader proposes late or twice changes nothing. */
    sealed interface TxnStep extends Internal {}

    /**
     * Asks a group to vote in a two-phase commit. If it votes yes, it locks the keys of its part.
     *
     * @param caller the user whose permissions are checked for the part
     * @param writers the other groups that the transaction writes in; see {@link
     *     MultiTxn#writersBeside}
     */
    record Prepare(TxnId id, Caller caller, TxnPart part, List<GroupId> writers)
            implements TxnStep {}

    /**
     * Records in the coordinator group's log whether a cross-group transaction commits or aborts,
     * and applies or drops that group's own part. Only the first decision counts.
     */
    record Decide(TxnId id, Decision decision) implements TxnStep {}

    /** Applies a participant's part of a committed transaction, and unlocks its keys. */
    record Finish(TxnId id) implements TxnStep {}

    /**
     * Removes a transaction's record at the coordinator, once the transaction is aborted or all
     * groups have finished it. {@code response} is cached for an exactly-once client's retries.
     */
    record Close(TxnId id, Optional<Outcome> response) implements TxnStep {}

    /**
     * Makes a two-phase commit participant forget the transactions that the coordinator has
     * finished. If such a transaction still holds locks on the participant, it must have been
     * aborted, so the locks are released.
     */
    record Release(GroupId coordinator, OpenTxns txns) implements TxnStep {}

    /**
     * Makes a group take no more steps from a coordinator that has lost its data, and record which
     * of that coordinator's transactions are committed. Since {@link
     * ClusterVersion#WITH_SAFE_RECOVERY}.
     *
     * @param isFinal whether {@code known} has every group's knowledge, so that all other
     *     transactions are aborted
     */
    record Terminate(GroupId coordinator, Termination known, boolean isFinal) implements TxnStep {}

    /**
     * Registers a client whose changes take effect exactly once (Ongaro's thesis, section 6.3). The
     * client's id is the index of this entry, so it is unique.
     *
     * @param ttlNanos how long the registration lasts after the client's last command, by the
     *     replicated clock; at least 1
     */
    record RegisterClient(long ttlNanos, Order order) implements Command {}

    /** The order in which a registered client's writes take effect. */
    enum Order {
        /** Writes take effect in the order of their sequence numbers, and none is skipped. */
        BY_SEQUENCE,
        /** Writes take effect in the order in which they reach the log. */
        ANY
    }

    record KeepAliveClient(long client) implements Command {}

    /** Ends a client's registration for exactly-once writes, and drops its cached outcomes. */
    record UnregisterClient(long client) implements Command {}

    /**
     * A client's change, which takes effect once, even if the log contains it several times.
     *
     * @param sequence the number of this change; each client numbers its changes from 1
     * @param lowestUnanswered the client has received the responses to all changes with a lower
     *     number than this; at most {@code sequence}
     * @param change a {@link Write} in its encoded form
     */
    record Once(long client, long sequence, long lowestUnanswered, Bytes change)
            implements Command {}

    /**
     * Grants a lease. When the lease ends, the keys attached to it are removed.
     *
     * @param lease the lease's id; 0 to derive an id from this entry's log index
     * @param ttlNanos the lease's time to live, by the group's replicated clock; at least 1
     */
    record GrantLease(long lease, long ttlNanos) implements Command {}

    /** Renews a lease: its full time to live starts again. */
    record KeepAliveLease(long lease) implements Command {}

    /** Reads a lease's remaining time. */
    record LeaseTimeToLive(long lease) implements Command {}

    /** Ends a lease now, and deletes its keys. */
    record RevokeLease(long lease) implements Command {}

    /** Compacts the history before a revision that exists and is not compacted yet. */
    record Compact(long revision) implements Command {}

    /**
     * Compacts history older than {@code retentionNanos}, which is at least 1 and measured by the
     * log's replicated clock. Also records the current revision with the current time. Later
     * CompactOlder commands use these records to tell the age of a revision.
     */
    record CompactOlder(long retentionNanos) implements Internal {}

    /** Raises the revision to at least the given one without a write. Since cluster version 9. */
    record SkipRevisions(long revision) implements Command {}

    /**
     * One step of copying keys into a keyspace with their revisions. Since cluster version 9.
     *
     * @param source names what is copied
     * @param base the revision of the source at which its keys are copied
     */
    record Load(int keyspace, String source, long base, LoadStep step) implements Command {}

    /**
     * Begins, renews or ends a hold that keeps a save's revision from being purged. Since {@link
     * ClusterVersion#WITH_WHOLE_SAVES}.
     */
    record HoldHistory(int keyspace, long id, boolean isRelease) implements Command {}

    /** Creates a keyspace, with a name that {@link Keyspaces#whyInvalidName} accepts. */
    record CreateKeyspace(String name, Keyspace.Replication replication, KeyspaceLimits limits)
            implements Command {}

    /** Creates a keyspace with its own consensus group or replica set. Since cluster version 3. */
    record CreateRoutedKeyspace(CreateKeyspace keyspace, Route route) implements Command {}

    /**
     * Creates a keyspace with a placed group for each partition, all in one step. Since {@link
     * ClusterVersion#WITH_PARTITIONS}.
     */
    record CreatePartitionedKeyspace(CreateKeyspace keyspace, int depth, List<Route.InGroup> groups)
            implements Command {}

    /** Changes the replica set (ring) of a quorum keyspace. A stale change has no effect. */
    record ChangeRing(GroupId ring, RingChange change) implements Internal {}

    /** Records each member's zone, for placing replicas. Exists since cluster version 3. */
    record SetZones(Zones zones) implements Internal {}

    /** Records a new assignment of members to sites. Exists since cluster version 8. */
    record SetSites(Sites sites) implements Internal {}

    /**
     * Tells group 1 of a revision that a keyspace's group has reached, for the high-water mark of
     * its name. Since {@link ClusterVersion#WITH_REVISION_MARKS}.
     */
    record RecordRevision(String keyspace, long revision) implements Internal {}

    /**
     * Records what the recovery or promotion that began this epoch gave up. Exists since {@link
     * ClusterVersion#WITH_SAFE_RECOVERY}.
     */
    record RecordLosses(List<KeyspaceLoss> losses) implements Internal {}

    /**
     * Gives group 1 an encoded keyspace directory that entries had made which a damaged journal has
     * lost. It has no effect unless that directory is the newer one. Only {@code --sole-survivor}
     * writes it, into the log of the only member, so it needs no cluster version.
     */
    record AdoptDirectory(Bytes directory) implements Internal {}

    /** Changes where groups live. Exists since {@link ClusterVersion#WITH_PLACEMENT}. */
    record ChangePlacement(PlacementChange change) implements Internal {}

    record AlterKeyspace(int keyspace, KeyspaceLimits.Alteration limits) implements Command {}

    /**
     * Changes a quorum keyspace's limits, and optionally its replicas and quorums. From {@link
     * ClusterVersion#WITH_RING_TYPES} on.
     */
    record AlterRing(AlterKeyspace keyspace, Optional<Ring.Target> target) implements Command {}

    /** Deletes a keyspace and all its keys. */
    record DeleteKeyspace(int keyspace) implements Command {}

    /**
     * Advances the group's replicated clock to {@code nanos}; the clock never moves back. It counts
     * the time since the group was created, except for the periods without a leader.
     */
    record Clock(long nanos) implements Internal {}

    /**
     * Advances the log's clock exactly like {@link Clock}, and expires due leases, up to the limit
     * for one log entry. Clients' leases expire first, then the internal leases that implement the
     * TTL of single keys. Exists since cluster version 2.
     */
    record ExpireLeases(long nanos) implements Internal {}

    /** Raises the {@link ClusterVersion} to one that all members know. It is never lowered. */
    record RaiseVersion(int version) implements Internal {}

    /** Gives the cluster's current history a random id other than 0, unless it has one. */
    record SetHistoryId(long id) implements Internal {}

    /**
     * Begins a new history, because a quorum keyspace is about to give up replicas and their keys.
     */
    record BeginHistory() implements Internal {}

    /**
     * Compares the state hashes that the members reported for an earlier log entry. When a member
     * applies this command, it also records its current state hash for the next comparison.
     */
    record CompareDigests(DigestReports reports) implements Internal {}

    /**
     * Records which member's state the operator chose to keep after the replicas' states diverged.
     * It holds until the divergence ends, and is ignored if the states have not diverged. From
     * {@link ClusterVersion#WITH_REPAIRS} on.
     */
    record KeepState(NodeId member) implements Internal {}

    /**
     * A command with the user who sent it, whose permissions are checked when the entry is applied.
     * Like all commands about users, it needs {@link ClusterVersion#WITH_USERS} or later.
     */
    record By(Caller caller, Purpose purpose, Command command) implements Command {}

    /** What a user's command is for, which determines the permissions that it requires. */
    enum Purpose {
        /** The user sent this command; no member built it on the user's behalf. */
        DIRECT,
        /** A member built this command to add, update or remove the user's lock queue entry. */
        LOCK
    }

    /** Changes users or roles, in group 1. */
    record ChangeAccounts(AccountChange change) implements Command {}

    /** Copies users and roles from group 1 to another group. An older copy is ignored. */
    record SetRights(Accounts copy) implements Internal {}
}
