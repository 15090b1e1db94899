package io.quorate.core.command;

/** Why the state machine refused a command. The reason is the same on every replica. */
public sealed interface Objection {

    /**
     * The command's ranges hold more keys than one entry may read.
     *
     * @param max the most keys that one entry may read
     */
    record TooManyKeys(int max) implements Objection {}

    /**
     * The command replaces, removes and reads more bytes than one entry may hold in memory.
     *
     * @param max the most bytes that one entry may hold
     */
    record TooManyBytes(int max) implements Objection {}

    /**
     * The history before this revision is already compacted.
     *
     * @param floor the first revision that can be read
     */
    record Compacted(long revision, long floor) implements Objection {}

    /**
     * The revision does not exist yet.
     *
     * @param newest the newest revision
     */
    record FutureRevision(long revision, long newest) implements Objection {}

    /** A rejection that concerns a keyspace. */
    sealed interface OfKeyspace extends Objection {}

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
     * @param max how many may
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
    record UnknownLease(long lease) implements Objection {}

    /**
     * The fence is stale: its lock is no longer held by the same key.
     *
     * @param asked the create revision of the lock's key according to the fence
     * @param found the create revision of the current key; 0 if there is no key
     */
    record StaleFence(long asked, long found) implements Objection {}

    /** A lease with this id already exists. */
    record LeaseExists(long lease) implements Objection {}

    /**
     * There are too many leases.
     *
     * @param max how many there may be
     */
    record TooManyLeases(int max) implements Objection {}

    /** There is no such client: it was never registered, or has expired, or was unregistered. */
    record UnknownClient(long client) implements Objection {}

    /**
     * A change of an ordered client arrived before an earlier one that has not taken effect yet.
     *
     * @param next the sequence that must come next
     */
    record SequenceSkipped(long next) implements Objection {}

    /** The client already used this sequence for another change. */
    record OtherChange(long sequence) implements Objection {}

    /**
     * The client has confirmed that it received the response, so the response is no longer cached.
     *
     * @param lowest the lowest sequence whose response is cached
     */
    record AlreadyAnswered(long lowest) implements Objection {}

    /** The change already took effect, but its response was too large to cache. */
    record AnswerNotKept() implements Objection {}

    /**
     * The client has more unacknowledged changes than the table keeps for one client.
     *
     * @param max the most unacknowledged changes of one client
     */
    record TooManyUnanswered(int max) implements Objection {}

    /**
     * The table of clients is full.
     *
     * @param max how many it holds
     */
    record TooManyClients(int max) implements Objection {}
}
