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
 * Serves the calls that a client before 0.4.0 would get wrong, because it takes partition 0 for the
 * whole keyspace. The client of 0.4.0 sends the same requests and means one partition, so each call
 * must be right for both, or fail. Later clients set {@code knows_partitions}. Runs on the event
 * loop.
 */
final class OldClientCalls {

    /** How long a get waits before it asks a replica again that lacks the first revision. */
    private static final long RETRY_MILLIS = 25;

    /** The groups that are known to be past revision 0, by their numbers. */
    private final BitSet withRevision = new BitSet();

    /** What serves a request that names this group; empty if it is served like any other. */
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

    /** An eventual read may show the empty past of every partition, and must not need a leader. */
    private boolean mayShowRevisionZero(PartitionedKeyspace keyspace, GetRequest get) {
        return !get.getContext().getKnowsPartitions()
                && get.getContext().getLevel() != ConsistencyLevel.EVENTUAL
                && !withRevision.get(groupOf(keyspace, get).value());
    }

    /**
     * Reads a key at a revision above 0, which an old kvctl would take for a keyspace without keys.
     * A made-up revision would make a later watch miss a change. So a partition that was never
     * written skips to revision 1. That does nothing if a write has come first.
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

    /** Responds with the worst comparison of all partitions, or else with that of partition 0. */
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

    /** Responds with the leases of partition 0, if those are all leases of the keyspace. */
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
