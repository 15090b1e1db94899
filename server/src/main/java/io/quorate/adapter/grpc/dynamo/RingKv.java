package io.quorate.adapter.grpc.dynamo;

import io.grpc.BindableService;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.call.Requests;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.memory.Metered;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Reply;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the puts, deletes, gets and ranges of a ring. */
public final class RingKv implements BindableService {

    private final RingRequests requests;
    private final Replies replies;
    private final AnswerRoom room;
    private final Supplier<Ring> ring;
    private final PageWindow window = new PageWindow();

    public RingKv(ServedRing ring, Headers headers, Failures failures, AnswerRoom room) {
        this.requests = new RingRequests(ring, headers);
        this.replies = new Replies(ring, headers, failures);
        this.room = room;
        this.ring = ring.ring();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(KvGrpc.SERVICE_NAME)
                .addMethod(KvGrpc.getPutMethod(), unary(this::put))
                .addMethod(KvGrpc.getDeleteMethod(), unary(this::delete))
                .addMethod(KvGrpc.getGetMethod(), unary(this::get))
                .addMethod(
                        KvGrpc.getRangeMethod(), ServerCalls.asyncServerStreamingCall(this::range))
                .build();
    }

    /** Serves a method that may throw the call's status. */
    static <Q, A> ServerCallHandler<Q, A> unary(BiConsumer<Q, StreamObserver<A>> method) {
        return ServerCalls.asyncUnaryCall(
                (request, call) -> Answers.checked(call, () -> method.accept(request, call)));
    }

    private void put(PutRequest request, StreamObserver<PutResponse> call) {
        Asked asked = requests.put(request);
        Call write =
                asked.write(
                        RingRequests.key(request.getKey()),
                        Optional.of(Requests.bytes(request.getValue())));
        answer(
                write,
                Reply.Done.class,
                call,
                done -> PutResponse.newBuilder().setHeader(replies.ofWrite(asked, done)).build());
    }

    private void delete(DeleteRequest request, StreamObserver<DeleteResponse> call) {
        Asked asked = requests.delete(request);
        Call.Write write = asked.write(RingRequests.key(request.getKey()), Optional.empty());
        RingSettings settings = ring.get().settings();
        if (request.getContext().getQuorum().getContextFirst()
                && write.context().isEmpty()
                && settings.conflict() == RingSettings.Conflict.SIBLINGS) {
            answer(
                    write.read(settings),
                    Reply.Found.class,
                    call,
                    found ->
                            DeleteResponse.newBuilder()
                                    .setHeader(replies.ofContext(found))
                                    .setDeleted(
                                            Math.min(
                                                    1,
                                                    RingRange.values(found.items().getFirst())
                                                            .size()))
                                    .build());
            return;
        }
        answer(
                write,
                Reply.Done.class,
                call,
                done ->
                        DeleteResponse.newBuilder()
                                .setHeader(replies.ofWrite(asked, done))
                                .setDeleted(Math.min(1, done.receipt().superseded()))
                                .build());
    }

    private void get(GetRequest request, StreamObserver<GetResponse> call) {
        Asked asked = requests.read(request.getContext());
        Call read = new Call.Get(RingRequests.key(request.getKey()), asked.repair(), asked.terms());
        answer(read, Reply.Found.class, call, found -> shown(asked, found));
    }

    private GetResponse shown(Asked asked, Reply.Found found) {
        var response = GetResponse.newBuilder().setHeader(replies.ofGet(asked, found));
        List<KeyValue> values = RingRange.values(found.items().getFirst());
        if (values.size() == 1) response.setKv(values.getFirst());
        else values.forEach(sibling -> response.addSiblings(sibling.getValue()));
        return response.build();
    }

    /** A request takes memory until the ring has replied, even if its client has gone. */
    private <R extends Reply, A> void answer(
            Call asked, Class<R> success, StreamObserver<A> call, Function<R, A> response) {
        replies.ask(
                asked,
                success,
                call,
                Metered.ofCall().keep(),
                reply -> Answers.send(call, response.apply(reply)));
    }

    private void range(RangeRequest request, StreamObserver<RangeResponse> pages) {
        var call = (ServerCallStreamObserver<RangeResponse>) pages;
        Answers.checked(
                call,
                () ->
                        new RingRange(request, requests.range(request), call, replies, room, window)
                                .begin());
    }
}
