package io.quorate.fake;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.PromoteSiteRequest;
import io.quorate.v1.PromoteSiteResponse;
import io.quorate.v1.RecoverRequest;
import io.quorate.v1.StandbyGrpc;

/** Answers promotions and recoveries, which give up nothing. */
final class FakeStandby extends StandbyGrpc.StandbyImplBase {

    private final FakeMember member;

    FakeStandby(FakeMember member) {
        this.member = member;
    }

    @Override
    public void promote(PromoteSiteRequest request, StreamObserver<PromoteSiteResponse> response) {
        member.serve(false, response, this::nothingLost);
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<PromoteSiteResponse> response) {
        member.serve(false, response, this::nothingLost);
    }

    private PromoteSiteResponse nothingLost() {
        return PromoteSiteResponse.newBuilder().setHeader(member.header(0)).build();
    }
}
