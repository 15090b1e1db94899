package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestVerdict;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.digest.DigestStatus;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.CompareDigestsRequest;
import io.quorate.v1.CompareDigestsResponse;
import io.quorate.v1.DigestState;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.MemberDigest;

/** Serves members' state digests, to reveal corruption and divergence. Runs on the event loop. */
record DigestsService(GroupContext context) implements DigestsGrpc.AsyncService {

    @Override
    public void compare(
            CompareDigestsRequest request, StreamObserver<CompareDigestsResponse> responses) {
        var check =
                new ReplicaInput.CheckDigests(
                        (status, at) -> Responses.send(responses, response(status, at)));
        context.mailbox().post(check);
    }

    private CompareDigestsResponse response(DigestStatus status, ReplicaPosition position) {
        var response =
                CompareDigestsResponse.newBuilder()
                        .setHeader(
                                context.headers().ofRead(position, ReplicaInput.ReadLevel.EVENTUAL))
                        .setIndex(status.reports().index())
                        .setVerdict(verdict(status.verdict()))
                        .setSound(status.isHealthy());
        for (DigestReport report : status.reports().all()) response.addMembers(member(report));
        return response.build();
    }

    private static io.quorate.v1.DigestVerdict verdict(DigestVerdict verdict) {
        return switch (verdict) {
            case DigestVerdict.Consistent _ -> io.quorate.v1.DigestVerdict.ALIKE;
            case DigestVerdict.Corrupt _ -> io.quorate.v1.DigestVerdict.UNSOUND;
            case DigestVerdict.Diverged _ -> io.quorate.v1.DigestVerdict.DIVIDED;
        };
    }

    private static MemberDigest member(DigestReport report) {
        var member =
                MemberDigest.newBuilder()
                        .setNode(report.node().node().name())
                        .setVoter(report.weight() == DigestReport.Weight.VOTER);
        return switch (report.result()) {
            case Result.Computed computed ->
                    member.setState(DigestState.TOLD)
                            .setRevision(computed.revision())
                            .setDigest(Payloads.toWire(computed.digest().encode()))
                            .build();
            case Result.Corrupt _ -> member.setState(DigestState.DAMAGED).build();
            case Result.Missing _ -> member.setState(DigestState.SILENT).build();
        };
    }
}
