package io.quorate.api.partition;

import io.quorate.call.KeyspaceErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.RequestContext;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges the watches of several partitions into one stream. It relays each partition's responses as
 * they arrive, and adds a token from which a new watch can resume. It buffers no events, so a slow
 * client pauses the partitions' watches. Runs on the event loop.
 */
final class MergedWatch {

    private final SplitCall<WatchResponse> call;
    private final PartitionedKeyspace keyspace;
    private final WatchRequest request;

    /** For each partition, the revision up to which all changes have been sent to the client. */
    private final SortedMap<GroupId, Long> through = new TreeMap<>();

    /**
     * The partitions that have responded in the current round. A round ends when every watched
     * partition has responded. The client can then be told that the whole watch has made progress.
     */
    private final Set<GroupId> heard = new HashSet<>();

    /**
     * The partitions whose last response had events. The next response of such a partition is
     * always relayed, even if it is empty. Some clients need that response: they buffer a
     * revision's events until a later response shows that the revision has no more events.
     */
    private final Set<GroupId> hadEvents = new HashSet<>();

    MergedWatch(SplitCall<WatchResponse> call, PartitionedKeyspace keyspace, WatchRequest request) {
        this.call = call;
        this.keyspace = keyspace;
        this.request = request;
    }

    /**
     * Starts the watch. Determines the start revisions of all partitions first, and only then opens
     * a watch on each partition. The order matters because every response carries a token for
     * resuming the watch, and that token needs a revision for every partition.
     */
    void begin(List<GroupId> groups) {
        if (request.getFromRevision() != 0)
            throw KeyspaceErrors.needsOneGroup(
                    "a watch from a revision", "go on from the token of a watch or a range");
        RequestContext context = request.getContext();
        if (!context.getRevisions().isEmpty()) {
            open(keyspace.revisionsIn(context.getRevisions(), groups));
            return;
        }
        var now =
                DescribeKeyspaceRequest.newBuilder()
                        .setName(context.getKeyspace())
                        .setContext(PartitionedKeyspace.inPartition(context))
                        .build();
        call.askAll(
                groups,
                KeyspacesGrpc.getDescribeMethod(),
                _ -> now,
                parts ->
                        open(
                                PartitionedKeyspace.revisions(
                                        parts.stream().map(KeyspaceResponse::getHeader).toList())));
    }

    private void open(SortedMap<GroupId, Long> after) {
        through.putAll(after);
        WatchRequest.Builder part =
                request.toBuilder()
                        .setContext(PartitionedKeyspace.inPartition(request.getContext()));
        after.forEach((group, revision) ->
                call.relay(
                        group,
                        WatchGrpc.getWatchMethod(),
                        part.setFromRevision(revision + 1).build(),
                        response -> pass(group, response)));
    }

    /**
     * Relays one partition's response to the client, and adds a token for resuming the watch on all
     * partitions. Drops a progress notification (a response without events) while other partitions
     * have yet to respond, because the client would conclude that every partition is up to date.
     */
    private void pass(GroupId group, WatchResponse response) {
        through.put(group, response.getThrough());
        boolean isMark = !hadEvents.remove(group) && response.getEventsCount() == 0;
        if (response.getEventsCount() > 0) hadEvents.add(group);
        heard.add(group);
        // A progress notification (a response without events) tells the client that the whole watch
        // is up to date. So relay one only when every partition has responded, and then start
        // counting the partitions afresh.
        if (heard.size() == through.size()) heard.clear();
        else if (isMark) return;
        WatchResponse.Builder next = response.toBuilder();
        next.getHeaderBuilder()
                .setRevisions(keyspace.token(response.getHeader().getEpoch(), through));
        call.send(next.build());
    }
}
