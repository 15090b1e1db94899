package io.quorate.api.partition;

import com.google.protobuf.ByteString;

import io.quorate.call.ApiError;
import io.quorate.call.SessionTokenState;
import io.quorate.core.NodeId;
import io.quorate.core.command.Partition;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.wire.Partitioner;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Maps a keyspace's partitions to their groups, and builds the headers of responses that are merged
 * from several partitions.
 *
 * @param first the group of partition 0
 */
record PartitionedKeyspace(GroupId first, Partitioner partitioner, long clusterId, NodeId node) {

    GroupId group(int partition) {
        return new GroupId(first.value() + partition);
    }

    List<GroupId> groups(BitSet partitions) {
        return partitions.stream().mapToObj(this::group).toList();
    }

    List<GroupId> groups() {
        return IntStream.range(0, partitioner.count()).mapToObj(this::group).toList();
    }

    Partition partitionOf(GroupId group) {
        return new Partition(
                group.value() - first.value(), partitioner.count(), partitioner.depth(), false);
    }

    /** Adapts the client's {@code RequestContext} for a request to a single partition. */
    static RequestContext.Builder inPartition(RequestContext whole) {
        return whole.toBuilder().setInPartition(true).clearRevisions();
    }

    /**
     * A response header without a revision, because each partition numbers its revisions
     * separately.
     */
    ResponseHeader.Builder header(long epoch) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setNode(node.name())
                .setGroup(first.value())
                .setEpoch(epoch);
    }

    /** The response header of a read across partitions, built from each partition's header. */
    ResponseHeader headerOfRead(RequestContext asked, List<ResponseHeader> parts) {
        long epoch = parts.stream().mapToLong(ResponseHeader::getEpoch).max().orElse(0);
        SortedMap<GroupId, Long> revisions = revisions(parts);
        ResponseHeader.Builder header =
                header(epoch)
                        .setLevel(
                                asked.getLevelValue() == 0
                                        ? ConsistencyLevel.LINEARIZABLE
                                        : asked.getLevel())
                        .setStalenessMs(
                                parts.stream()
                                        .mapToLong(ResponseHeader::getStalenessMs)
                                        .max()
                                        .orElse(0))
                        .setRevisions(token(epoch, revisions));
        if (!asked.getKnowsPartitions()) nameLowestRevision(header, parts);
        if (asked.getLevel() == ConsistencyLevel.SESSION)
            header.addAllGuarantees(asked.getGuaranteesList())
                    .setSessionToken(read(asked.getSessionToken()).afterReads(epoch, revisions));
        return header.build();
    }

    /**
     * Gives an old client, which does not know about partitions, a nonzero revision in the response
     * header. A response merged from several partitions normally has revision 0, and an old client
     * would conclude that the keyspace is empty.
     *
     * <p>Uses the lowest nonzero revision of any partition, if there is one. Also puts that
     * partition's consensus group in the header, because the client's session tracks revisions by
     * group.
     */
    private static void nameLowestRevision(
            ResponseHeader.Builder header, List<ResponseHeader> parts) {
        parts.stream()
                .filter(part -> part.getRevision() > 0)
                .min(Comparator.comparingLong(ResponseHeader::getRevision))
                .ifPresent(
                        part -> header.setGroup(part.getGroup()).setRevision(part.getRevision()));
    }

    static SortedMap<GroupId, Long> revisions(List<ResponseHeader> parts) {
        var revisions = new TreeMap<GroupId, Long>();
        parts.forEach(
                header -> revisions.put(new GroupId(header.getGroup()), header.getRevision()));
        return revisions;
    }

    /**
     * Encodes one revision per partition as the {@code revisions} token of a response header. With
     * that token, a client can later read at these revisions, or start a watch after them.
     */
    ByteString token(long epoch, SortedMap<GroupId, Long> revisions) {
        return read(ByteString.EMPTY).afterReads(epoch, revisions);
    }

    /**
     * Decodes these groups' revisions from a client's {@code revisions} token, which holds one
     * revision per partition. Throws a gRPC error if the token has none for one of the groups.
     */
    SortedMap<GroupId, Long> revisionsIn(ByteString token, List<GroupId> groups) {
        SortedMap<GroupId, Long> revisions = read(token).reads();
        if (!revisions.keySet().containsAll(groups))
            throw ApiError.INVALID.notDone(
                    "the token is not from a range or a watch of these keys. It may"
                            + " belong to another keyspace, or to an earlier one with this"
                            + " name: read the keys again");
        revisions.keySet().retainAll(groups);
        return revisions;
    }

    private SessionTokenState read(ByteString token) {
        return SessionTokenState.read(token, clusterId, first);
    }
}
