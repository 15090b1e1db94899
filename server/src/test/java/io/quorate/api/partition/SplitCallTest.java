package io.quorate.api.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.adapter.tls.PlainPorts;
import io.quorate.api.GroupCalls;
import io.quorate.api.LocalCall;
import io.quorate.api.PartDispatcher;
import io.quorate.api.Router;
import io.quorate.api.TestDispatcher;
import io.quorate.api.forward.Forwarder;
import io.quorate.api.forward.ForwardingChannels;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.TestPeers;
import io.quorate.transport.Responses;
import io.quorate.v1.CompareDigestsRequest;
import io.quorate.v1.CompareDigestsResponse;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.DigestVerdict;
import io.quorate.v1.DigestsGrpc;
import io.quorate.v1.Fence;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RequestContext;
import io.quorate.wire.Partitioner;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a client hears of a call across two partitions, whose answers the test gives. */
final class SplitCallTest {
    private static final NodeId SELF = new NodeId("n2");
    private static final PartitionedKeyspace KEYSPACE =
            new PartitionedKeyspace(new GroupId(2), new Partitioner(2, 0), 1, SELF);

    private final EventLoop loop = new EmbeddedChannel().eventLoop();
    private final ForwardingChannels channels =
            new ForwardingChannels(loop, 1, ByteBufAllocator.DEFAULT, PlainPorts.DIALLER);
    private final Router router =
            TestDispatcher.of(
                            TestDispatcher.NOT_PAUSED,
                            TestDispatcher.withoutUsers(),
                            loop,
                            channels,
                            TestDispatcher.Cluster.ALONE)
                    .router();
    private final List<Integer> asked = new ArrayList<>();

    private <Q, A> void script(
            int partition, MethodDescriptor<Q, A> method, Consumer<StreamObserver<A>> answer) {
        ServerCalls.UnaryMethod<Q, A> unary =
                (_, responses) -> {
                    asked.add(partition);
                    answer.accept(responses);
                };
        var service =
                ServerServiceDefinition.builder(method.getServiceName())
                        .addMethod(method, ServerCalls.asyncUnaryCall(unary))
                        .build();
        router.add(
                KEYSPACE.group(partition),
                new GroupCalls(List.of(service), Optional::empty, () -> true, () -> {}));
    }

    private <A> SplitCall<A> split(StreamObserver<A> responses) {
        var budget = new MergeBudget(9, "parts", new GrpcErrors(TestPeers.directory()));
        return new SplitCall<>(
                loop,
                new PartDispatcher(
                        router, new Forwarder(channels, TestPeers.directory(), SELF, _ -> false)),
                (ServerCallStreamObserver<A>) responses,
                budget.new Claim(KEYSPACE.first()),
                budget.new Claim(KEYSPACE.first()));
    }

    /** Returns the responses, and then the code with which the call ends. */
    private <Q, A> List<Object> call(
            MethodDescriptor<Q, A> method, Q request, Consumer<SplitCall<A>> serve) {
        List<Object> heard = new ArrayList<>();
        LocalCall.Caller<A> client =
                new LocalCall.Caller<>() {
                    @Override
                    public void received(A response) {
                        heard.add(response);
                    }

                    @Override
                    public void ended(Optional<StatusRuntimeException> failure) {
                        heard.add(
                                failure.map(why -> why.getStatus().getCode())
                                        .orElse(Status.Code.OK));
                    }
                };
        ServerCalls.UnaryMethod<Q, A> unary =
                (_, responses) ->
                        Responses.checked(responses, () -> serve.accept(split(responses)));
        new LocalCall<>(loop, Context.current(), Attributes.EMPTY, method, List.of(), client)
                .start(ServerCalls.asyncUnaryCall(unary), new Metadata(), List.of(request));
        return heard;
    }

    /** Partition 0 deletes so many keys, and partition 1 has no space. */
    private List<Object> delete(DeleteRequest request, long keys) {
        var method = KvGrpc.getDeleteMethod();
        var deleted = DeleteResponse.newBuilder().setDeleted(keys).build();
        script(0, method, responses -> Responses.send(responses, deleted));
        script(
                1,
                method,
                responses -> Responses.fail(responses, ApiError.NO_SPACE.notDone("full")));
        return call(method, request, split -> MergedCalls.delete(split, KEYSPACE, request));
    }

    @Test
    void aDeleteThatFailsIsNotDoneOnlyIfNoPartitionHasChanged() {
        var request = DeleteRequest.getDefaultInstance();

        assertEquals(List.of(ApiError.NO_SPACE.code()), delete(request, 0));
        assertEquals(List.of(ApiError.OUTCOME_UNKNOWN.code()), delete(request, 1));
    }

    @Test
    void aFencedDeleteReachesNoPartition() {
        var fenced = RequestContext.newBuilder().setFence(Fence.newBuilder().setCreateRevision(1));
        var request = DeleteRequest.newBuilder().setContext(fenced).build();

        assertEquals(List.of(ApiError.UNSUPPORTED.code()), delete(request, 1));
        assertEquals(List.of(), asked);
    }

    @Test
    void anOldClientHearsTheWorstVerdictOfAllPartitions() {
        var method = DigestsGrpc.getCompareMethod();
        var alike = CompareDigestsResponse.newBuilder().setVerdict(DigestVerdict.ALIKE).build();
        var divided = CompareDigestsResponse.newBuilder().setVerdict(DigestVerdict.DIVIDED).build();
        script(0, method, responses -> Responses.send(responses, alike));
        script(1, method, responses -> Responses.send(responses, divided));
        var request = CompareDigestsRequest.getDefaultInstance();
        Optional<Consumer<SplitCall<CompareDigestsResponse>>> handler =
                new OldClientCalls().handler(KEYSPACE, KEYSPACE.first(), request);

        assertEquals(
                List.of(divided, Status.Code.OK), call(method, request, handler.orElseThrow()));
    }
}
