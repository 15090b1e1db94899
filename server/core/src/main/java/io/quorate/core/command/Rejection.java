package io.quorate.core.command;

import io.quorate.core.access.Access;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.engine.GroupId;

/** Why the state machine refused a command. The reason is the same on every replica. */
public sealed interface Rejection {

    /** The command's ranges hold more than the {@code max} keys that one log entry may read. */
    record TooManyKeys(int max) implements Rejection {}

    /** The command replaces, removes or reads more than {@code max} bytes, the per-entry limit. */
    record TooManyBytes(int max) implements Rejection {}

    /** The revision is already compacted. {@code floor} is the first one that can be read. */
    record Compacted(long revision, long floor) implements Rejection {}

    /** The revision does not exist yet: it is above the newest one. */
    record FutureRevision(long revision, long newest) implements Rejection {}

    /** There is no such keyspace: it was never created, or is deleted. */
    record UnknownKeyspace(int keyspace) implements Rejection {}

    record KeyspaceExists(String name) implements Rejection {}

    /** The group's keyspace is loading, and takes only the steps of its load. */
    record KeyspaceLoading() implements Rejection {}

    /** A step of a load does not fit the keyspace's state. */
    record LoadRefused(String why) implements Rejection {}

    /** There are {@code max} keyspaces, counting deleted ones that still have keys to remove. */
    record TooManyKeyspaces(int max) implements Rejection {}

    /** There are already {@code max} keyspaces with a consensus group or ring of their own. */
    record TooManyGroups(int max) implements Rejection {}

    /**
     * The command would make a keyspace hold more keys or bytes than its limits allow. If the
     * history is what is full, {@code limits} has only the limit on that.
     */
    record KeyspaceFull(String name, KeyspaceLimits limits) implements Rejection {}

    /** A value is larger than the {@code max} bytes that its keyspace allows. */
    record ValueTooLarge(long max) implements Rejection {}

    /** There is no such lease: it was never granted, or has ended. */
    record UnknownLease(long lease) implements Rejection {}

    /**
     * The fencing token is stale, because the lock's key was deleted or created again. {@code
     * expected} is the key's create revision according to the token. {@code found} is the key's
     * current create revision, or 0 if the key does not exist.
     */
    record StaleFence(long expected, long found) implements Rejection {}

    /** A two-phase commit has locked one of the command's keys. A later retry can succeed. */
    record KeyLocked() implements Rejection {}

    /** A two-phase commit was aborted at its deadline, because this group had not voted. */
    record TxnTimedOut(GroupId group) implements Rejection {}

    record LeaseExists(long lease) implements Rejection {}

    record TooManyLeases(int max) implements Rejection {}

    /** There is no such client: it was never registered, or has expired, or was unregistered. */
    record UnknownClient(long client) implements Rejection {}

    /** A write arrived out of order: the client's write number {@code next} must come first. */
    record SequenceSkipped(long next) implements Rejection {}

    /** The client already used this sequence number for a different write. */
    record SequenceReused(long sequence) implements Rejection {}

    /**
     * The retried write's response is no longer cached, because the client has acknowledged all
     * responses with sequence numbers below {@code lowest}.
     */
    record AlreadyAcknowledged(long lowest) implements Rejection {}

    /** The change already took effect, but its response was too large to cache. */
    record ResponseNotCached() implements Rejection {}

    /** The client has too many unacknowledged writes: only {@code max} outcomes can be cached. */
    record TooManyUnacknowledged(int max) implements Rejection {}

    record TooManyClients(int max) implements Rejection {}

    /**
     * A rejection about users or permissions. It is not cached for retries, so a retry is checked
     * again. It is cached only if it is a participant's vote in two-phase commit.
     */
    sealed interface OfUsers extends Rejection {}

    record Forbidden(Access why) implements OfUsers {}

    /** The change already took effect, but its user is no longer authorized to see the response. */
    record ResponseWithheld() implements OfUsers {}

    /** A change was refused because it conflicts with the existing users or roles. */
    record AccountsUnchanged(AccountRefusal why) implements OfUsers {}
}
