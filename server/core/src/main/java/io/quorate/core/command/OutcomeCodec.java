package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.command.Outcome.Branch;
import io.quorate.core.engine.GroupId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;

/** Encodes the outcomes that are cached for retries by exactly-once clients. */
public final class OutcomeCodec {

    private static final int PUT = 1;
    private static final int DELETED = 2;
    private static final int READ = 3;
    private static final int TXN_SUCCESS = 4;
    private static final int TXN_FAILURE = 5;
    private static final int TOO_MANY_KEYS = 6;
    private static final int TOO_MANY_BYTES = 7;
    private static final int NOT_CACHED = 8;
    private static final int UNKNOWN_LEASE = 9;
    private static final int STALE_FENCE = 10;
    private static final int TOO_MANY_LEASES = 11;
    private static final int UNKNOWN_KEYSPACE = 20;
    private static final int KEYSPACE_FULL = 21;
    private static final int VALUE_TOO_LARGE = 22;
    private static final int KEYSPACE_LOADING = 23;

    private static final int BEGUN = 30;
    private static final int COMMITTED = 31;
    private static final int UNMET = 32;
    private static final int TXN_TIMED_OUT = 33;
    private static final int FORBIDDEN = 34;

    private OutcomeCodec() {}

    /** The outcome to cache for retries: this one, or a small substitute if it is too large. */
    public static Outcome cacheable(Outcome outcome) {
        if (encode(outcome).size() <= Limits.OUTCOME_BYTES_MAX) return outcome;
        return outcome instanceof Outcome.Committed committed
                ? committed.withoutResults()
                : new Outcome.Refused(new Rejection.ResponseNotCached());
    }

    public static Bytes encode(Outcome outcome) {
        RowWriter to = new RowWriter(32);
        write(to, outcome);
        return to.done();
    }

    public static void write(RowWriter to, Outcome outcome) {
        switch (outcome) {
            case Outcome.Put put -> {
                to.unsignedByte(PUT).varint(put.revision());
                to.unsignedByte(put.previous().isPresent() ? 1 : 0);
                put.previous().ifPresent(version -> write(to, version));
            }
            case Outcome.Deleted deleted -> {
                to.unsignedByte(DELETED).varint(deleted.revision()).varint(deleted.count());
                write(to, deleted.previous());
            }
            case Outcome.Read read -> {
                to.unsignedByte(READ).varint(read.revision()).varint(read.count());
                to.unsignedByte(read.more() ? 1 : 0);
                write(to, read.found());
            }
            case Outcome.Txn txn -> {
                boolean succeeded = txn.branch() == Branch.SUCCESS;
                to.unsignedByte(succeeded ? TXN_SUCCESS : TXN_FAILURE).varint(txn.revision());
                to.list(txn.results(), result -> write(to, result));
            }
            case Outcome.Begun(TxnId id) -> TxnCodec.write(to.unsignedByte(BEGUN), id);
            case Outcome.Committed committed ->
                    to.unsignedByte(COMMITTED)
                            .list(committed.revisions(), to::varint)
                            .list(committed.results(), result -> write(to, result));
            case Outcome.Unmet(GroupId group, int compare, long revision) ->
                    to.unsignedByte(UNMET).varint(group.value()).varint(compare).varint(revision);
            case Outcome.Refused refused -> write(to, refused.rejection());
            case Outcome.Registered _,
                    Outcome.Leased _,
                    Outcome.Compacted _,
                    Outcome.OfKeyspace _,
                    Outcome.Loaded _,
                    Outcome.Nothing _ ->
                    throw unexpected(outcome);
        }
    }

    private static void write(RowWriter to, Rejection rejection) {
        switch (rejection) {
            case Rejection.TooManyKeys keys -> to.unsignedByte(TOO_MANY_KEYS).varint(keys.max());
            case Rejection.TooManyBytes bytes ->
                    to.unsignedByte(TOO_MANY_BYTES).varint(bytes.max());
            case Rejection.ResponseNotCached _ -> to.unsignedByte(NOT_CACHED);
            case Rejection.UnknownLease unknown ->
                    to.unsignedByte(UNKNOWN_LEASE).varint(unknown.lease());
            case Rejection.StaleFence stale ->
                    to.unsignedByte(STALE_FENCE).varint(stale.expected()).varint(stale.found());
            case Rejection.TooManyLeases leases ->
                    to.unsignedByte(TOO_MANY_LEASES).varint(leases.max());
            case Rejection.UnknownKeyspace unknown ->
                    to.unsignedByte(UNKNOWN_KEYSPACE).varint(unknown.keyspace());
            case Rejection.KeyspaceFull full ->
                    full.limits().write(to.unsignedByte(KEYSPACE_FULL).text(full.name()));
            case Rejection.ValueTooLarge value ->
                    to.unsignedByte(VALUE_TOO_LARGE).varint(value.max());
            case Rejection.TxnTimedOut(GroupId group) ->
                    to.unsignedByte(TXN_TIMED_OUT).varint(group.value());
            case Rejection.Forbidden(Access why) -> to.unsignedByte(FORBIDDEN).choice(why);
            case Rejection.KeyspaceLoading _ -> to.unsignedByte(KEYSPACE_LOADING);
            case Rejection.Compacted _,
                    Rejection.LoadRefused _,
                    Rejection.KeyLocked _,
                    Rejection.FutureRevision _,
                    Rejection.KeyspaceExists _,
                    Rejection.TooManyKeyspaces _,
                    Rejection.TooManyGroups _,
                    Rejection.LeaseExists _,
                    Rejection.UnknownClient _,
                    Rejection.SequenceSkipped _,
                    Rejection.SequenceReused _,
                    Rejection.AlreadyAcknowledged _,
                    Rejection.TooManyUnacknowledged _,
                    Rejection.TooManyClients _,
                    Rejection.OfUsers _ ->
                    throw unexpected(rejection);
        }
    }

    private static IllegalArgumentException unexpected(Object what) {
        return new IllegalArgumentException("no change comes to this: " + what);
    }

    static void write(RowWriter to, List<KeyVersion> found) {
        to.list(found, one -> write(to.sized(one.key()), one.version()));
    }

    private static void write(RowWriter to, Version version) {
        to.sized(version.value())
                .varint(version.modRevision())
                .varint(version.createRevision())
                .varint(version.version())
                .varint(version.lease());
    }

    public static Outcome decode(Bytes bytes) {
        return RowReader.decode(bytes, "an outcome", OutcomeCodec::read);
    }

    public static Outcome read(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case PUT ->
                    new Outcome.Put(
                            from.varint(),
                            flag(from) ? Optional.of(version(from)) : Optional.empty());
            case DELETED -> new Outcome.Deleted(from.varint(), from.varint(), found(from));
            case READ -> {
                long revision = from.varint();
                long count = from.varint();
                boolean more = flag(from);
                yield new Outcome.Read(revision, found(from), count, more);
            }
            case TXN_SUCCESS -> new Outcome.Txn(from.varint(), Branch.SUCCESS, readAll(from));
            case TXN_FAILURE -> new Outcome.Txn(from.varint(), Branch.FAILURE, readAll(from));
            case BEGUN -> new Outcome.Begun(TxnCodec.id(from));
            case COMMITTED -> new Outcome.Committed(from.list(from::varint), readAll(from));
            case UNMET ->
                    new Outcome.Unmet(CommandCodec.group(from), from.intVarint(), from.varint());
            default -> new Outcome.Refused(rejection(from, kind));
        };
    }

    public static List<Outcome> readAll(RowReader from) {
        return from.list(() -> read(from));
    }

    private static Rejection rejection(RowReader from, int kind) {
        return switch (kind) {
            case TOO_MANY_KEYS -> new Rejection.TooManyKeys(from.intVarint());
            case TOO_MANY_BYTES -> new Rejection.TooManyBytes(from.intVarint());
            case UNKNOWN_LEASE -> new Rejection.UnknownLease(from.varint());
            case TOO_MANY_LEASES -> new Rejection.TooManyLeases(from.intVarint());
            case STALE_FENCE -> new Rejection.StaleFence(from.varint(), from.varint());
            case UNKNOWN_KEYSPACE -> new Rejection.UnknownKeyspace(from.intVarint());
            case KEYSPACE_FULL ->
                    new Rejection.KeyspaceFull(
                            Keyspace.name(from, from.sized()), KeyspaceLimits.read(from));
            case VALUE_TOO_LARGE -> new Rejection.ValueTooLarge(from.varint());
            case TXN_TIMED_OUT -> new Rejection.TxnTimedOut(CommandCodec.group(from));
            case FORBIDDEN -> new Rejection.Forbidden(from.choice(Access.values()));
            case KEYSPACE_LOADING -> new Rejection.KeyspaceLoading();
            case NOT_CACHED -> new Rejection.ResponseNotCached();
            default -> throw from.malformed("is of the unknown kind " + kind);
        };
    }

    private static boolean flag(RowReader from) {
        int flag = from.unsignedByte();
        if (flag > 1) throw from.malformed("has the flag " + flag);
        return flag == 1;
    }

    static List<KeyVersion> found(RowReader from) {
        return from.list(() -> new KeyVersion(from.sized(), version(from)));
    }

    private static Version version(RowReader from) {
        return new Version(
                from.sized(), from.varint(), from.varint(), from.varint(), from.varint());
    }
}
