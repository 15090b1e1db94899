package io.quorate.api.partition;

import io.quorate.call.KeyspaceErrors;
import io.quorate.call.WireKeys;
import io.quorate.core.command.Partition;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;

import java.util.List;

/**
 * Serves the unary calls that go to all partitions of a keyspace, and sums the partitions' results.
 */
final class MergedCalls {

    private MergedCalls() {}

    /**
     * Deletes a range, one partition at a time. Each request carries the session token from the
     * previous partition's response, so the final token covers all the deletes.
     */
    static void delete(
            SplitCall<DeleteResponse> call, PartitionedKeyspace keyspace, DeleteRequest request) {
        if (request.getContext().hasFence()) throw KeyspaceErrors.fenceInOtherPartition();
        if (request.getReturnPrevious())
            throw KeyspaceErrors.needsOneGroup(
                    "a delete that returns its keys", "read the range first");
        PartitionSplitter.requireUnnumbered(request.getContext());
        call.changeAll(
                keyspace.groups(),
                response -> response.getDeleted() > 0,
                KvGrpc.getDeleteMethod(),
                (_, done) -> {
                    RequestContext.Builder context =
                            PartitionedKeyspace.inPartition(request.getContext());
                    if (!done.isEmpty())
                        context.setSessionToken(done.getLast().getHeader().getSessionToken());
                    return request.toBuilder().setContext(context).build();
                },
                done -> {
                    ResponseHeader last = done.getLast().getHeader();
                    ResponseHeader.Builder header =
                            keyspace.header(last.getEpoch())
                                    .setLevel(
                                            last.getSessionToken().isEmpty()
                                                    ? last.getLevel()
                                                    : ConsistencyLevel.SESSION)
                                    .setSessionToken(last.getSessionToken());
                    return DeleteResponse.newBuilder()
                            .setHeader(header)
                            .setDeleted(done.stream().mapToLong(DeleteResponse::getDeleted).sum())
                            .build();
                });
    }

    static void describe(
            SplitCall<KeyspaceResponse> call,
            PartitionedKeyspace keyspace,
            DescribeKeyspaceRequest request) {
        var part =
                request.toBuilder()
                        .setContext(PartitionedKeyspace.inPartition(request.getContext()))
                        .build();
        call.askAll(
                keyspace.groups(),
                KeyspacesGrpc.getDescribeMethod(),
                _ -> part,
                parts -> call.finish(sum(keyspace, parts)));
    }

    /** Changes a keyspace's size limits, by giving each partition its share of each limit. */
    static void alter(
            SplitCall<KeyspaceResponse> call,
            PartitionedKeyspace keyspace,
            AlterKeyspaceRequest request) {
        call.changeAll(
                keyspace.groups(),
                _ -> true,
                KeyspacesGrpc.getAlterMethod(),
                (group, _) -> share(request, keyspace.partitionOf(group)),
                parts -> sum(keyspace, parts));
    }

    private static AlterKeyspaceRequest share(AlterKeyspaceRequest whole, Partition partition) {
        var share =
                whole.toBuilder().setContext(PartitionedKeyspace.inPartition(whole.getContext()));
        if (whole.hasKeysMax()) share.setKeysMax(partition.shareOf(whole.getKeysMax()));
        if (whole.hasBytesMax()) share.setBytesMax(partition.shareOf(whole.getBytesMax()));
        if (whole.hasHistoryBytesMax())
            share.setHistoryBytesMax(partition.shareOf(whole.getHistoryBytesMax()));
        return share.build();
    }

    /**
     * Adds up the partitions' descriptions into one description of the keyspace.
     *
     * <p>The header's revision is the sum of the partitions' revisions, so no partition has a
     * higher revision. Older clients depend on this: they treat their cache of a partition as
     * current once it reaches the header's revision. A lower revision in the header could make a
     * stale cache look current.
     */
    private static KeyspaceResponse sum(
            PartitionedKeyspace keyspace, List<KeyspaceResponse> parts) {
        KeyspaceResponse first = parts.getFirst();
        ResponseHeader.Builder header =
                keyspace.header(first.getHeader().getEpoch())
                        .setLevel(first.getHeader().getLevel());
        Keyspace.Builder all =
                WireKeys.sum(parts.stream().map(KeyspaceResponse::getKeyspace).toList())
                        .setPartitioning(keyspace.partitioner().toWire());
        for (KeyspaceResponse part : parts) {
            Keyspace partition = part.getKeyspace();
            long revision = part.getHeader().getRevision();
            header.setRevision(header.getRevision() + revision);
            all.addPartitionsBuilder()
                    .setGroup(partition.getGroup())
                    .setKeys(partition.getKeys())
                    .setBytes(partition.getBytes())
                    .setRevision(revision);
        }
        return KeyspaceResponse.newBuilder().setHeader(header).setKeyspace(all).build();
    }
}
