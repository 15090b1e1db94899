package io.quorate.client;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.UpdateResponse;

import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A request that the client can send as a call of its own or in a batch on a stream.
 *
 * @param method the method of its own call
 * @param onStream puts the request into an operation of a batch
 * @param resultCase the kind of result that answers it in a batch
 * @param response takes its response out of a batch's result
 * @param reader turns the response into the client's own record
 * @param inRing creates its call in a quorum keyspace
 */
record KvMethod<Q, R, T extends CallResult>(
        MethodDescriptor<Q, R> method,
        BiFunction<PipelineOperation.Builder, Q, PipelineOperation.Builder> onStream,
        PipelineResult.ResultCase resultCase,
        Function<PipelineResult, R> response,
        Function<R, T> reader,
        RingCallFactory<Q, R, T> inRing) {

    interface RingCallFactory<Q, R, T extends CallResult> {
        LoopTask create(
                GroupLeg leg,
                CallKind kind,
                KvMethod<Q, R, T> verb,
                RequestOptions options,
                Function<RequestContext, Q> requests,
                Completion<? super T> completion);
    }

    static final KvMethod<PutRequest, PutResponse, PutResult> PUT =
            new KvMethod<>(
                    KvGrpc.getPutMethod(),
                    PipelineOperation.Builder::setPut,
                    PipelineResult.ResultCase.PUT,
                    PipelineResult::getPut,
                    Wire::put,
                    RingCall::of);

    static final KvMethod<DeleteRequest, DeleteResponse, DeleteResult> DELETE =
            new KvMethod<DeleteRequest, DeleteResponse, DeleteResult>(
                    KvGrpc.getDeleteMethod(),
                    PipelineOperation.Builder::setDelete,
                    PipelineResult.ResultCase.DELETE,
                    PipelineResult::getDelete,
                    Wire::delete,
                    RingDelete::new);

    static final KvMethod<TxnRequest, TxnResponse, TxnResult> TXN =
            new KvMethod<>(
                    KvGrpc.getTxnMethod(),
                    PipelineOperation.Builder::setTxn,
                    PipelineResult.ResultCase.TXN,
                    PipelineResult::getTxn,
                    TxnWire::result,
                    RingCall::of);

    static final KvMethod<GetRequest, GetResponse, GetResult> GET =
            new KvMethod<>(
                    KvGrpc.getGetMethod(),
                    PipelineOperation.Builder::setGet,
                    PipelineResult.ResultCase.GET,
                    PipelineResult::getGet,
                    Wire::get,
                    RingCall::of);

    static final KvMethod<GetRequest, GetResponse, Siblings> SIBLINGS =
            new KvMethod<>(
                    GET.method,
                    GET.onStream,
                    GET.resultCase,
                    GET.response,
                    QuorumWire::siblings,
                    RingCall::of);

    /** Updates a counter or a set. This request cannot be batched. */
    static final KvMethod<UpdateRequest, UpdateResponse, UpdateResult> UPDATE =
            new KvMethod<>(
                    KvGrpc.getUpdateMethod(),
                    (operation, update) -> operation,
                    PipelineResult.ResultCase.RESULT_NOT_SET,
                    result -> UpdateResponse.getDefaultInstance(),
                    QuorumWire::update,
                    RingCall::of);

    PipelineOperation operation(Q request) {
        return onStream.apply(PipelineOperation.newBuilder(), request).build();
    }
}
