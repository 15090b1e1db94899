package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.auth.Permit;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.CompactRequest;
import io.quorate.v1.CompactResponse;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.SkipRevisionsRequest;
import io.quorate.v1.SkipRevisionsResponse;

import java.util.function.IntSupplier;

/** Serves requests to compact old revisions and to advance the current revision. */
final class HistoryService extends HistoryGrpc.HistoryImplBase {

    private final WriteSubmitter writes;
    private final ResponseHeaders headers;
    private final IntSupplier clusterVersion;

    HistoryService(GroupContext context, IntSupplier clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.writes = context.writes();
        this.headers = context.headers();
    }

    @Override
    public void compact(CompactRequest request, StreamObserver<CompactResponse> responses) {
        writes.serve(new Command.Compact(request.getRevision()), responses, this::compacted);
    }

    @Override
    public void skipRevisions(
            SkipRevisionsRequest request, StreamObserver<SkipRevisionsResponse> responses) {
        var command = new Command.SkipRevisions(request.getRevision());
        Responses.checked(
                responses,
                () -> {
                    if (clusterVersion.getAsInt() < ClusterVersion.WITH_REVISION_SKIPS)
                        throw GrpcErrors.invalid(
                                ClusterVersion.neededFor(
                                        "a skip of revisions", ClusterVersion.WITH_REVISION_SKIPS));
                    writes.command(
                            Permit.ofCall(),
                            command,
                            responses,
                            (_, position) ->
                                    SkipRevisionsResponse.newBuilder()
                                            .setHeader(headers.ofChange(position))
                                            .build());
                });
    }

    private CompactResponse compacted(Outcome outcome, ReplicaPosition position) {
        if (!(outcome instanceof Outcome.Compacted(long floor, long revision))) {
            throw new InvariantViolation("a compaction came out as " + outcome);
        }
        return CompactResponse.newBuilder()
                .setHeader(headers.ofChange(position, revision))
                .setCompactedRevision(floor)
                .build();
    }
}
