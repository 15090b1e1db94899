package io.quorate.api.partition;

import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.CompactRequest;
import io.quorate.v1.CompareDigestsRequest;
import io.quorate.v1.CompareDigestsResponse;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.ListLeasesResponse;
import io.quorate.v1.SkipRevisionsRequest;

import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles the calls of old clients to a partitioned keyspace. A client older than release 0.4.0
 * sends a request to partition 0 when it means the whole keyspace. A 0.4.0 client sends the
 * identical request when it means partition 0 alone. The server cannot tell the two apart, so it
 * must give a response that is correct for both, or fail the call. Later clients avoid the
 * ambiguity by setting {@code knows_partitions} in their requests. Runs on the event loop.
 */
final class OldClientCalls {

    /**
     * The delay between retries of an old client's get. Old clients take revision 0 to mean that
     * the whole keyspace is empty. So this class advances a never-written partition to revision 1,
     * and retries the get until the replica has applied that change.
     */
    private static final long RETRY_MILLIS = 25;

    /** A set of group ids: the partitions whose revision is known to be above 0. */
    private final BitSet withRevision = new BitSet();

    /**
     * The special handler for an old client's request to this group; empty if the request needs no
     * special handling.
     */
    <A> Optional<Consumer<SplitCall<A>>> handler(
            PartitionedKeyspace keyspace, GroupId group, Object request) {
        boolean isFirst = group.equals(keyspace.first());
        return switch (request) {
            case GetRequest get when isFirst && mayShowRevisionZero(keyspace, get) ->
                    Optional.of(call -> get(call.typed(), groupOf(keyspace, get), get));
            case CompareDigestsRequest compare when isFirst && !compare.getKnowsPartitions() ->
                    Optional.of(call -> compareAll(call.typed(), keyspace));
            case ListLeasesRequest list when isFirst && !list.getContext().getKnowsPartitions() ->
                    Optional.of(call -> listLeases(call.typed(), keyspace, list));
            case CompactRequest compact when isFirst && !compact.getKnowsPartitions() ->
                    throw ambiguous("compaction");
            default -> Optional.empty();
        };
    }

    private static GroupId groupOf(PartitionedKeyspace keyspace, GetRequest get) {
        return keyspace.group(keyspace.partitioner().ofKey(get.getKey()));
    }

    /**
     * Whether an old client's get might return revision 0, and so needs special handling. Eventual
     * reads are exempt: they may return a stale, empty state anyway, and must work without a
     * leader.
     */
    private boolean mayShowRevisionZero(PartitionedKeyspace keyspace, GetRequest get) {
        return !get.getContext().getKnowsPartitions()
                && get.getContext().getLevel() != ConsistencyLevel.EVENTUAL
                && !withRevision.get(groupOf(keyspace, get).value());
    }

    /**
     * Serves a get so that the response has a revision above 0, because an old kvctl takes revision
     * 0 to mean an empty keyspace. If the partition was never written, this method advances the
     * partition to revision 1, and repeats the get. If a write reaches the partition first, the
     * attempt to advance the revision does nothing.
     *
     * <p>Reporting revision 1 without advancing the partition would be wrong. The partition's first
     * write would then also get revision 1, and a watch that starts after the reported revision
     * would miss that write.
     */
    private void get(SplitCall<GetResponse> call, GroupId group, GetRequest request) {
        var skip = SkipRevisionsRequest.newBuilder().setRevision(1).build();
        Runnable skipAndRetry =
                () ->
                        call.askAsNode(
                                group,
                                HistoryGrpc.getSkipRevisionsMethod(),
                                skip,
                                _ -> getWhenApplied(call, group, request));
        getOrElse(call, group, request, skipAndRetry);
    }

    private void getWhenApplied(SplitCall<GetResponse> call, GroupId group, GetRequest request) {
        Runnable retry =
                () -> {
                    var _ = call.schedule(RETRY_MILLIS, () -> getWhenApplied(call, group, request));
                };
        getOrElse(call, group, request, retry);
    }

    private void getOrElse(
            SplitCall<GetResponse> call, GroupId group, GetRequest request, Runnable atZero) {
        GetRequest.Builder part = request.toBuilder();
        part.getContextBuilder().setKnowsPartitions(true);
        Consumer<GetResponse> respond =
                found -> {
                    if (found.getHeader().getRevision() == 0) return;
                    withRevision.set(group.value());
                    call.finish(found);
                };
        call.read(group, KvGrpc.getGetMethod(), part.build(), respond, atZero);
    }

    /**
     * Has each partition compare the state hashes of its replicas, and responds with the most
     * severe result. If all partitions have the same verdict, responds with partition 0's result.
     */
    private static void compareAll(
            SplitCall<CompareDigestsResponse> call, PartitionedKeyspace keyspace) {
        var part = CompareDigestsRequest.newBuilder().setKnowsPartitions(true).build();
        Comparator<CompareDigestsResponse> severity =
                Comparator.comparingInt(CompareDigestsResponse::getVerdictValue);
        call.askAll(
                keyspace.groups(),
                DigestsGrpc.getCompareMethod(),
                _ -> part,
                parts -> call.finish(Collections.max(parts, severity)));
    }

    /**
     * Responds with the leases of partition 0. Fails the call if any other partition has leases,
     * because it is unknown whether the old client means partition 0 or the whole keyspace.
     */
    private static void listLeases(
            SplitCall<ListLeasesResponse> call,
            PartitionedKeyspace keyspace,
            ListLeasesRequest request) {
        ListLeasesRequest.Builder part = request.toBuilder();
        part.getContextBuilder().setKnowsPartitions(true);
        call.askAll(
                keyspace.groups(),
                LeasesGrpc.getListMethod(),
                _ -> part.build(),
                parts -> {
                    if (parts.stream().skip(1).anyMatch(other -> other.getLeasesCount() > 0))
                        throw ambiguous("list of leases");
                    call.finish(parts.getFirst());
                });
    }

    private static StatusRuntimeException ambiguous(String what) {
        return ApiError.UNSUPPORTED.notDone(
                "the keyspace is partitioned, and this "
                        + what
                        + " may be meant for all of it or for partition 0: use a client of release"
                        + " 0.5.0 or later with a partition key, or set knows_partitions");
    }
}
