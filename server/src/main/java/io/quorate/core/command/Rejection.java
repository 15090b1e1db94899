package io.quorate.core.command;

import io.quorate.core.access.Access;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.engine.GroupId;

/** Why the state machine refused a command. The reason is the same on every replica. */
public sealed interface Rejection {

    /**
     * The command's ranges hold more keys than one entry may read.
     *
     * @param max the most keys that one entry may read
     */
    record TooManyKeys(int max) implements Rejection {}

    /**
     * The command replaces, removes and reads more bytes than one entry may hold in memory.
     *
     * @param max the most bytes that one entry may hold
     */
    record TooManyBytes(int max) implements Rejection {}

    /**
     * The history before this revision is already compacted.
     *
     * @param floor the first revision that can be read
     */
    record Compacted(long revision, long floor) implements Rejection {}

    /**
     * The revision does not exist yet.
     *
     * @param newest the newest revision
     */
    record FutureRevision(long revision, long newest) implements Rejection {}

    /** A rejection that concerns a keyspace. */
    sealed interface OfKeyspace extends Rejection {}

    /** There is no such keyspace: it was never created, or is deleted. */
    record UnknownKeyspace(int keyspace) implements OfKeyspace {}

    /** There is a keyspace of this name already. */
    record KeyspaceExists(String name) implements OfKeyspace {}

    /**
     * There are too many keyspaces, including deleted ones whose keys are still being removed.
     *
     * @param max how many there may be
     */
    record TooManyKeyspaces(int max) implements OfKeyspace {}

    /**
     * Too many keyspaces live outside group 1.
     *
     * @param max the limit on such keyspaces
     */
    record TooManyGroups(int max) implements OfKeyspace {}

    /**
     * The command would exceed a keyspace's limits.
     *
     * @param limits what it may hold
     */
    record KeyspaceFull(String name, KeyspaceLimits limits) implements OfKeyspace {}

    /**
     * A value is larger than its keyspace allows.
     *
     * @param max the largest allowed value, in bytes
     */
    record ValueTooLarge(long max) implements OfKeyspace {}

    /** There is no such lease: it was never granted, or has ended. */
    record UnknownLease(long lease) implements Rejection {}

    /**
     * The fence is stale: its lock is no longer held by the same key.
     *
     * @param expected the create revision of the lock's key according to the fence
     * @param found the create revision of the current key; 0 if there is no key
     */
    record StaleFence(long expected, long found) implements Rejection {}

    /**
     * A transaction across groups has locked one of the command's keys. This rejection is never
     * cached for retries.
     */
    record KeyLocked() implements Rejection {}

    /**
     * A transaction across groups was aborted at its deadline.
     *
     * @param group the first group that had not voted
     */
    record TxnTimedOut(GroupId group) implements Rejection {}

    /** A lease with this id already exists. */
    record LeaseExists(long lease) implements Rejection {}

    /**
     * There are too many leases.
     *
     * @param max how many there may be
     */
    record TooManyLeases(int max) implements Rejection {}

    /** There is no such client: it was never registered, or has expired, or was unregistered. */
    record UnknownClient(long client) implements Rejection {}

    /**
     * A client that registered for in-order writes sent a change while one with a lower sequence
     * number has not taken effect yet.
     *
     * @param next the sequence number that must come next
     */
    record SequenceSkipped(long next) implements Rejection {}

    /** The client already used this sequence for another change. */
    record SequenceReused(long sequence) implements Rejection {}

    /**
     * The client has confirmed that it received the response, so the response is no longer cached.
     *
     * @param lowest the lowest sequence whose response is cached
     */
    record AlreadyAcknowledged(long lowest) implements Rejection {}

    /** The change already took effect, but its response was too large to cache. */
    record ResponseNotCached() implements Rejection {}

    /**
     * The client has more unacknowledged changes than the table keeps for one client.
     *
     * @param max the most unacknowledged changes of one client
     */
    record TooManyUnacknowledged(int max) implements Rejection {}

    /**
     * The table of clients is full.
     *
     * @param max how many it holds
     */
    record TooManyClients(int max) implements Rejection {}

    /**
     * A rejection about users or permissions. It is cached for retries only if it was a
     * participant's vote in two-phase commit.
     */
    sealed interface OfUsers extends Rejection {}

    /** The user is not authorized to run the command. */
    record Forbidden(Access why) implements OfUsers {}

    /** The change already took effect, but its user is no longer authorized to see the response. */
    record ResponseWithheld() implements OfUsers {}

    /** A change of users or roles conflicts with the existing ones. */
    record AccountsUnchanged(AccountRefusal why) implements OfUsers {}
}
