package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.call.GrpcErrors;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.CompactRequest;
import io.quorate.v1.CompactResponse;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.SkipRevisionsRequest;
import io.quorate.v1.SkipRevisionsResponse;

import java.util.function.IntSupplier;

/** Serves requests to compact old revisions and to advance the current revision. */
record HistoryService(WriteSubmitter writes, IntSupplier clusterVersion)
        implements HistoryGrpc.AsyncService {

    @Override
    public void compact(CompactRequest request, StreamObserver<CompactResponse> responses) {
        writes.serve(new Command.Compact(request.getRevision()), responses, this::compacted);
    }

    @Override
    public void skipRevisions(
            SkipRevisionsRequest request, StreamObserver<SkipRevisionsResponse> responses) {
        int needed = ClusterVersion.WITH_REVISION_SKIPS;
        if (clusterVersion.getAsInt() < needed)
            throw GrpcErrors.invalid(ClusterVersion.neededFor("a skip of revisions", needed));
        writes.acknowledge(
                new Command.SkipRevisions(request.getRevision()),
                responses,
                header -> SkipRevisionsResponse.newBuilder().setHeader(header).build());
    }

    private CompactResponse compacted(Outcome outcome, ReplicaPosition position) {
        if (!(outcome instanceof Outcome.Compacted(long floor, long revision))) {
            throw new InvariantViolation("a compaction came out as " + outcome);
        }
        return CompactResponse.newBuilder()
                .setHeader(writes.headers().ofChange(position, revision))
                .setCompactedRevision(floor)
                .build();
    }
}
