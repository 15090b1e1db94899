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
 * Handles calls to a partitioned keyspace from clients of release 0.4.0 or older. Runs on the event
 * loop.
 *
 * <p>Such a client's request to partition 0 is ambiguous. Before 0.4.0 it means the whole keyspace,
 * and in 0.4.0 it means partition 0 alone. The server cannot tell which release sent the request.
 * So the server gives a response that is correct for both meanings, or else fails the call. Newer
 * clients avoid the ambiguity by setting {@code knows_partitions} in their requests.
 */
final class OldClientCalls {

    /**
     * The delay between retries of a get that returns revision 0. The get is retried because an old
     * client would conclude from revision 0 that the whole keyspace is empty.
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
     * Whether a get might return revision 0 to an old client, which would conclude that the whole
     * keyspace is empty. Such a get needs special handling. An eventually consistent get is exempt,
     * because it is allowed to see a stale, empty state, and must work without a leader.
     */
    private boolean mayShowRevisionZero(PartitionedKeyspace keyspace, GetRequest get) {
        return !get.getContext().getKnowsPartitions()
                && get.getContext().getLevel() != ConsistencyLevel.EVENTUAL
                && !withRevision.get(groupOf(keyspace, get).value());
    }

    /**
     * Serves a get without ever reporting revision 0, which an old kvctl takes to mean that the
     * whole keyspace is empty. If the key's partition is still at revision 0, this method advances
     * the partition to revision 1 and repeats the get. The advance has no effect if a write reaches
     * the partition first.
     *
     * <p>It would be wrong to just report revision 1 and leave the partition at 0. The partition's
     * first write would then get revision 1 too, and a client that watches from revision 2 would
     * miss that write.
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
     * Asks each partition to compare the state hashes of its replicas, and responds with the worst
     * result. If all partitions have the same verdict, responds with partition 0's result.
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
     * Lists the leases of a partitioned keyspace for a client of release 0.4.0 or older. That
     * client might be asking about partition 0 or about the whole keyspace. The two answers differ
     * if any other partition has leases, so the call then fails.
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
