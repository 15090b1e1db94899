package io.quorate.api.partition;

import com.google.protobuf.ByteString;

import io.quorate.call.Requests;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds the per-partition requests for a range read that spans partitions. */
final class PartRequests {

    final RangeRequest whole;
    private final PartitionedKeyspace keyspace;

    /**
     * The revision at which the client wants to read each partition; empty to read the latest
     * state. The client gives these revisions by copying the {@code revisions} token of an earlier
     * response into its request.
     */
    private final SortedMap<GroupId, Long> given;

    PartRequests(PartitionedKeyspace keyspace, RangeRequest whole) {
        this.keyspace = keyspace;
        this.whole = whole;
        ByteString token = whole.getContext().getRevisions();
        given = token.isEmpty() ? new TreeMap<>() : keyspace.revisionsIn(token, keyspace.groups());
    }

    /**
     * The consensus groups of the partitions to read. Skips any partition that the client wants to
     * read at revision 0, because a partition has no keys at that revision. Sending the request
     * anyway would return the current keys, because revision 0 in a request means "latest".
     */
    List<GroupId> groups() {
        return keyspace.groups().stream()
                .filter(group -> given.getOrDefault(group, 1L) > 0)
                .toList();
    }

    /** The most keys that the client wants. */
    long limit() {
        return Requests.limit(whole.getLimit());
    }

    /**
     * The first request to a partition. Its response determines the revision for all later reads of
     * that partition.
     */
    RangeRequest.Builder first(GroupId group) {
        return given.isEmpty()
                ? whole.toBuilder()
                        .clearBytesMax()
                        .setContext(PartitionedKeyspace.inPartition(whole.getContext()))
                : at(given.get(group));
    }

    RangeRequest.Builder at(long revision) {
        return whole.toBuilder()
                .clearBytesMax()
                .setContext(
                        RequestContext.newBuilder()
                                .setKeyspace(whole.getContext().getKeyspace())
                                .setInPartition(true)
                                .setKnowsPartitions(true)
                                .setLevel(ConsistencyLevel.AT_REVISION)
                                .setAtRevision(revision));
    }

    /**
     * The header for every page of the merged response, built from the headers of the partitions'
     * first responses.
     */
    ResponseHeader header(List<ResponseHeader> firsts) {
        if (given.isEmpty()) return keyspace.headerOfRead(whole.getContext(), firsts);
        long epoch = firsts.stream().mapToLong(ResponseHeader::getEpoch).max().orElse(0);
        return keyspace.header(epoch)
                .setLevel(ConsistencyLevel.AT_REVISION)
                .setRevisions(keyspace.token(epoch, given))
                .build();
    }
}
