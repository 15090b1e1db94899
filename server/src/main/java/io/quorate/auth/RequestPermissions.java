package io.quorate.auth;

import static io.quorate.call.Requests.bytes;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.Compare;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.Fence;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyRange;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnDelete;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRead;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.WatchRequest;

import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that a user has the permissions that a gRPC request requires. The check works on the raw
 * request, before validation, because a validation error could reveal that a keyspace exists to a
 * user who is not allowed to see it. {@link RequiredPermissions} applies the same rules later, to
 * the state machine's commands.
 *
 * @param group the consensus group or quorum keyspace that the call is for
 */
public record RequestPermissions(Privileges user, KnownRights known, GroupId group) {

    public boolean mayGet(GetRequest get) {
        return isOfBackup(get.getContext()) || covers(Right.READ, get.getContext(), get.getKey());
    }

    public boolean mayRange(RangeRequest range) {
        if (isOfBackup(range.getContext())) return true;
        int keyspace = keyspace(range.getContext());
        return user.covers(Right.READ, keyspace, bytes(range.getStart()), bytes(range.getEnd()));
    }

    public boolean mayWatch(WatchRequest watch) {
        int keyspace = keyspace(watch.getContext());
        return rightsOn(keyspace, watch.hasRange(), watch.getKey(), watch.getRange())
                .test(Right.READ);
    }

    public boolean mayPut(PutRequest put) {
        int keyspace = keyspace(put.getContext());
        return mayFence(put.getContext())
                && mayPut(keyspace, put.getKey(), put.getLease(), put.getReturnPrevious());
    }

    public boolean mayDelete(DeleteRequest delete) {
        int keyspace = keyspace(delete.getContext());
        var has = rightsOn(keyspace, delete.hasRange(), delete.getKey(), delete.getRange());
        return mayFence(delete.getContext()) && changes(delete.getReturnPrevious(), has);
    }

    public boolean mayUpdate(UpdateRequest update) {
        return changes(
                update.hasIncrement(),
                right -> covers(right, update.getContext(), update.getKey()));
    }

    public boolean mayRunTxn(TxnRequest txn) {
        int keyspace = keyspace(txn.getContext());
        return mayFence(txn.getContext()) && user.sees(keyspace) && mayRun(keyspace, txn.getTxn());
    }

    public boolean mayRunMultiTxn(MultiTxnRequest txn) {
        return seesAll(txn)
                && txn.getPartsList().stream()
                        .allMatch(part -> mayRun(keyspace(part.getKeyspace()), part.getTxn()));
    }

    public boolean mayRunBatch(PipelineRequest batch) {
        return batch.getOperationsList().stream().allMatch(this::mayRun);
    }

    boolean mayRun(PipelineOperation operation) {
        return switch (operation.getOperationCase()) {
            case PUT -> mayPut(operation.getPut());
            case DELETE -> mayDelete(operation.getDelete());
            case TXN -> mayRunTxn(operation.getTxn());
            case GET -> mayGet(operation.getGet());
            case OPERATION_NOT_SET -> true; // An empty operation fails later, as invalid.
        };
    }

    public boolean maySeeLeader(LeaderRequest leader) {
        // An election's keys have the prefix "NAME/". The range of that prefix ends at "NAME0",
        // because '0' is the character after '/'.
        int keyspace = keyspace(leader.getContext());
        ByteString name = leader.getName();
        return user.covers(Right.READ, keyspace, after(name, "/"), after(name, "0"));
    }

    /** Whether the user has a right on one key of the request's keyspace. */
    public boolean covers(Right right, RequestContext context, ByteString key) {
        return covers(right, keyspace(context), key);
    }

    public boolean mayLoad(RequestContext context) {
        return RequiredPermissions.mayLoad(keyspace(context), user);
    }

    public boolean mayDump(RequestContext context) {
        return RequiredPermissions.mayDump(keyspace(context), user);
    }

    /**
     * Whether the user may call {@code SkipRevisions}, which raises a consensus group's revision.
     * The user needs write permission on at least one key.
     *
     * <p>Group 1 stores the default keyspace, so raising its revision affects that keyspace. A
     * tenant may therefore not call {@code SkipRevisions} on group 1. A tenant is a user who has
     * their own keyspace and no access to the default keyspace.
     */
    public boolean mayWriteSomewhere() {
        boolean isTenant = user.user().hasHome() && !user.sees(Keyspaces.DEFAULT);
        return user.has(Right.WRITE) && !(isTenant && group.isFirst());
    }

    public boolean sees(String keyspace) {
        return user.sees(keyspace(keyspace));
    }

    public boolean isRootOr(String name) {
        return user.isRootOr(name);
    }

    /**
     * Whether this is a read for a backup of a quorum (leaderless) keyspace, by a user who has the
     * backup permission. Such a read needs no read permission, because the backup reveals all keys
     * anyway.
     *
     * <p>A backup first reads the keyspace to learn which writes exist. It then looks for one
     * replica that has all those writes.
     */
    private boolean isOfBackup(RequestContext read) {
        return read.getQuorum().getForBackup() && user.has(Right.BACKUP) && !known.hasLog(group);
    }

    /**
     * The {@code context} field of the put, delete, transaction or get that {@code operation}
     * holds.
     */
    public static RequestContext contextOf(PipelineOperation operation) {
        return switch (operation.getOperationCase()) {
            case PUT -> operation.getPut().getContext();
            case DELETE -> operation.getDelete().getContext();
            case TXN -> operation.getTxn().getContext();
            case GET -> operation.getGet().getContext();
            case OPERATION_NOT_SET -> RequestContext.getDefaultInstance();
        };
    }

    /**
     * Whether to leave this request's permission check to the state machine. This applies to
     * exactly-once writes. Suppose that a write is applied, the user loses the permission, and the
     * client then retries the write. Denying the retry here would wrongly tell the client that the
     * write had no effect. Only the state machine knows whether the write was already applied.
     */
    boolean isLeftToTheLog(Object request) {
        if (request instanceof MultiTxnRequest txn)
            return txn.getContext().getClientId() != 0 && known.hasLog(group) && seesAll(txn);
        RequestContext write =
                switch (request) {
                    case PutRequest put -> put.getContext();
                    case DeleteRequest delete -> delete.getContext();
                    case TxnRequest txn -> txn.getContext();
                    case PipelineOperation operation when !operation.hasGet() ->
                            contextOf(operation);
                    default -> RequestContext.getDefaultInstance();
                };
        return write.getClientId() != 0
                && known.hasLog(group)
                && user.sees(keyspace(write))
                && (!write.hasFence() || sees(write.getFence().getKeyspace()));
    }

    private boolean seesAll(MultiTxnRequest txn) {
        return RequiredPermissions.isSignedIn(user)
                && txn.getPartsList().stream().allMatch(part -> sees(part.getKeyspace()));
    }

    private boolean mayRun(int keyspace, Txn txn) {
        for (Compare compare : txn.getComparesList()) {
            if (!rightsOn(keyspace, compare.hasRange(), compare.getKey(), compare.getRange())
                    .test(Right.READ)) return false;
        }
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .allMatch(operation -> mayRun(keyspace, operation));
    }

    private boolean mayRun(int keyspace, TxnOperation operation) {
        TxnPut put = operation.getPut();
        TxnRead read = operation.getRead();
        return switch (operation.getOperationCase()) {
            case PUT -> mayPut(keyspace, put.getKey(), put.getLease(), put.getReturnPrevious());
            case DELETE -> mayDelete(keyspace, operation.getDelete());
            case READ ->
                    rightsOn(keyspace, read.hasRange(), read.getKey(), read.getRange())
                            .test(Right.READ);
            case TXN -> mayRun(keyspace, operation.getTxn());
            case OPERATION_NOT_SET -> true;
        };
    }

    private boolean mayDelete(int keyspace, TxnDelete delete) {
        var has = rightsOn(keyspace, delete.hasRange(), delete.getKey(), delete.getRange());
        return changes(delete.getReturnPrevious(), has);
    }

    private boolean mayPut(int keyspace, ByteString key, long lease, boolean returnsPrevious) {
        return (lease == 0 || user.has(Right.LEASE))
                && changes(returnsPrevious, right -> covers(right, keyspace, key));
    }

    private static boolean changes(boolean returnsPrevious, Predicate<Right> has) {
        return has.test(Right.WRITE) && (!returnsPrevious || has.test(Right.READ));
    }

    public boolean mayLock(RequestContext context, ByteString name) {
        return user.has(Right.LEASE) && user.coversLock(keyspace(context), bytes(name));
    }

    public boolean mayUse(Fence place) {
        return user.has(Right.LEASE) && coversLockOf(place);
    }

    private boolean mayFence(RequestContext write) {
        return !write.hasFence() || coversLockOf(write.getFence());
    }

    private boolean coversLockOf(Fence fence) {
        return user.coversLockOf(keyspace(fence.getKeyspace()), bytes(fence.getKey()));
    }

    /**
     * Returns a test of whether the user has a given right: on {@code range} if {@code isRange} is
     * true, and otherwise on {@code key}.
     */
    private Predicate<Right> rightsOn(
            int keyspace, boolean isRange, ByteString key, KeyRange range) {
        if (!isRange) return right -> covers(right, keyspace, key);
        return right ->
                user.covers(right, keyspace, bytes(range.getStart()), bytes(range.getEnd()));
    }

    private boolean covers(Right right, int keyspace, ByteString key) {
        return user.covers(right, keyspace, bytes(key));
    }

    private int keyspace(RequestContext context) {
        return keyspace(context.getKeyspace());
    }

    private int keyspace(String name) {
        return known.keyspace(group, name);
    }

    private static Bytes after(ByteString name, String suffix) {
        return bytes(name.concat(ByteString.copyFromUtf8(suffix)));
    }
}
