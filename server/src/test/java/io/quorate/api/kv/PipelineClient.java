package io.quorate.api.kv;

import io.grpc.stub.StreamObserver;
import io.quorate.transport.FakeCall;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;

import java.util.ArrayList;
import java.util.List;

/** A client's end of a stream. */
final class PipelineClient {

    final FakeCall<PipelineResponse> call = new FakeCall<>();
    final StreamObserver<PipelineRequest> requests;

    PipelineClient(Pipelines pipelines) {
        requests = pipelines.open(call);
    }

    void sends(PipelineOperation... operations) {
        call.requested--;
        requests.onNext(PipelineRequest.newBuilder().addAllOperations(List.of(operations)).build());
    }

    boolean isMoreRequested() {
        return call.requested > 0;
    }

    boolean isEnded() {
        return call.failure.isPresent() || call.isCompleted;
    }

    ErrorDetail end() {
        var status = call.failure.orElseThrow().asRuntimeException(call.trailers);
        return PipelineFailures.of(status).getDetail();
    }

    List<String> results() {
        List<String> all = new ArrayList<>();
        for (PipelineResponse response : call.responses) {
            for (PipelineResult result : response.getResultsList()) all.add(text(result));
        }
        return all;
    }

    private static String text(PipelineResult result) {
        return switch (result.getResultCase()) {
            case PUT, DELETE, TXN -> "done";
            case GET -> {
                var get = result.getGet();
                yield get.hasKv()
                        ? get.getKv().getKey().toStringUtf8()
                                + "="
                                + get.getKv().getValue().toStringUtf8()
                        : "nothing";
            }
            case FAILURE -> result.getFailure().getDetail().getReason().name();
            case RESULT_NOT_SET -> "not set";
        };
    }
}
