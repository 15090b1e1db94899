package io.quorate.adapter.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.access.GroupContext;
import io.quorate.adapter.grpc.access.WriteSubmitter;
import io.quorate.adapter.grpc.auth.Permit;
import io.quorate.adapter.grpc.call.ResponseHeaders;
import io.quorate.adapter.grpc.transport.Responses;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.CompactRequest;
import io.quorate.v1.CompactResponse;
import io.quorate.v1.HistoryGrpc;

/** Serves the compaction of old revisions. */
final class HistoryService extends HistoryGrpc.HistoryImplBase {

    private final WriteSubmitter writes;
    private final ResponseHeaders headers;

    HistoryService(GroupContext context) {
        this.writes = context.writes();
        this.headers = context.headers();
    }

    @Override
    public void compact(CompactRequest request, StreamObserver<CompactResponse> responses) {
        var command = new Command.Compact(request.getRevision());
        Responses.checked(
                responses,
                () -> writes.command(Permit.ofCall(), command, responses, this::compacted));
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
