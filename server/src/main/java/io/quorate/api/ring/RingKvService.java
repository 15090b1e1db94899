package io.quorate.api.ring;

import static io.grpc.stub.ServerCalls.asyncBidiStreamingCall;
import static io.grpc.stub.ServerCalls.asyncServerStreamingCall;
import static io.grpc.stub.ServerCalls.asyncUnaryCall;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.core.Bytes;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.transport.Responses;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.UpdateResponse;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves the puts, deletes, updates, gets, ranges and batches of one quorum keyspace. */
public final class RingKvService implements BindableService {

    final RingResponses replies;
    final CallMemory memory;
    final CallListener calls;
    private final RingRequestValidator requests;
    private final PageWindow window = new PageWindow();

    public RingKvService(RingResponses replies, CallMemory memory, CallListener calls) {
        this.replies = replies;
        this.memory = memory;
        this.calls = calls;
        this.requests = new RingRequestValidator(replies.ring(), replies.headers());
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(KvGrpc.SERVICE_NAME)
                .addMethod(KvGrpc.getPutMethod(), asyncUnaryCall(this::put))
                .addMethod(KvGrpc.getDeleteMethod(), asyncUnaryCall(this::delete))
                .addMethod(KvGrpc.getUpdateMethod(), asyncUnaryCall(this::update))
                .addMethod(KvGrpc.getGetMethod(), asyncUnaryCall(this::get))
                .addMethod(KvGrpc.getRangeMethod(), asyncServerStreamingCall(this::range))
                .addMethod(KvGrpc.getPipelineMethod(), asyncBidiStreamingCall(this::pipeline))
                .build();
    }

    void put(PutRequest request, StreamObserver<PutResponse> call) {
        RingRequestOptions asked = requests.put(request);
        Bytes key = Requests.key(request.getKey());
        var put = new Mutation.Put(Requests.bytes(request.getValue()), request.getTtlMs());
        submit(
                asked.write(key, put),
                RingReply.Done.class,
                call,
                done -> PutResponse.newBuilder().setHeader(replies.ofWrite(asked, done)).build());
    }

    private void update(UpdateRequest request, StreamObserver<UpdateResponse> call) {
        RingRequestOptions asked = requests.update(request);
        Mutation mutation =
                switch (request.getUpdateCase()) {
                    case INCREMENT -> new Mutation.Increment(request.getIncrement());
                    case ADD ->
                            new Mutation.Add(Requests.bytes(request.getAdd()), request.getTtlMs());
                    case REMOVE -> new Mutation.Remove(Requests.bytes(request.getRemove()));
                    case UPDATE_NOT_SET -> throw GrpcErrors.invalid("the request has no update");
                };
        RingRequest write = asked.write(Requests.key(request.getKey()), mutation);
        submit(write, RingReply.Done.class, call, done -> toUpdated(asked, done));
    }

    private UpdateResponse toUpdated(RingRequestOptions asked, RingReply.Done done) {
        var response = UpdateResponse.newBuilder().setHeader(replies.ofWrite(asked, done));
        return response.setSum(done.sum().orElse(0)).build();
    }

    void delete(DeleteRequest request, StreamObserver<DeleteResponse> call) {
        RingRequestOptions asked = requests.delete(request);
        RingRequest.Write write =
                asked.write(Requests.key(request.getKey()), new Mutation.Delete());
        RingSettings settings = replies.ring().ring().get().settings();
        if (request.getContext().getQuorum().getContextFirst()
                && write.context().isEmpty()
                && settings.conflict() != RingSettings.Conflict.LAST_WRITER_WINS) {
            submit(write.read(settings), RingReply.Found.class, call, this::toContext);
            return;
        }
        submit(write, RingReply.Done.class, call, done -> toDeleted(asked, done));
    }

    private DeleteResponse toDeleted(RingRequestOptions asked, RingReply.Done done) {
        var response = DeleteResponse.newBuilder().setHeader(replies.ofDelete(asked, done));
        return response.setDeleted(Math.min(1, done.receipt().superseded())).build();
    }

    /**
     * Builds the response to the first step of a two-step delete. That step deletes nothing, and
     * only returns the key's causal context (version vector). The client then sends the real delete
     * with that context.
     */
    private DeleteResponse toContext(RingReply.Found found) {
        int deleted = found.items().getFirst().values().isEmpty() ? 0 : 1;
        var response = DeleteResponse.newBuilder().setHeader(replies.ofContext(found));
        return response.setDeleted(deleted).build();
    }

    void get(GetRequest request, StreamObserver<GetResponse> call) {
        RingRequestOptions asked = requests.read(request.getContext());
        RingRequest read =
                new RingRequest.Get(Requests.key(request.getKey()), asked.repair(), asked.terms());
        submit(read, RingReply.Found.class, call, found -> toResponse(asked, found));
    }

    private GetResponse toResponse(RingRequestOptions asked, RingReply.Found found) {
        var response = GetResponse.newBuilder().setHeader(replies.ofGet(asked, found));
        List<KeyValue> values = RingRangeStream.values(found.items().getFirst());
        if (values.size() == 1) response.setKv(values.getFirst());
        else values.forEach(sibling -> response.addSiblings(sibling.getValue()));
        return response.build();
    }

    /**
     * Submits a request to the quorum keyspace, and sends the result to the client. The request's
     * bytes count toward the node's memory limit for requests until the keyspace replies, even if
     * the client has disconnected.
     */
    private <R extends RingReply, A> void submit(
            RingRequest asked, Class<R> success, StreamObserver<A> call, Function<R, A> response) {
        Consumer<R> respond = reply -> Responses.send(call, response.apply(reply));
        replies.submit(asked, success, call, CallMeter.ofCall().retain(), respond);
    }

    private StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> responses) {
        return new RingPipeline(this, (ServerCallStreamObserver<PipelineResponse>) responses);
    }

    private void range(RangeRequest request, StreamObserver<RangeResponse> pages) {
        var call = (ServerCallStreamObserver<RangeResponse>) pages;
        RingRequestOptions options = requests.range(request);
        new RingRangeStream(request, options, call, replies, memory.responses(), window).begin();
    }
}
