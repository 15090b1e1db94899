package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;

import java.util.function.Function;

/** A call with one response. */
sealed class UnaryCall<Q extends MessageLite, R, T extends CallResult> extends Call<Q, R>
        permits MemberCall, RingCall {

    static final Input NO_RESPONSE = new Input.Broken(Sent.MAYBE, "an empty answer");

    private final Function<R, T> reader;
    private final Completion<? super T> completion;
    private T result;
    private ConflictException conflict;

    UnaryCall(
            GroupContext group,
            MethodDescriptor<Q, R> method,
            Q request,
            CallMachine machine,
            Function<R, T> reader,
            Completion<? super T> completion) {
        super(group, method, request, machine);
        this.reader = reader;
        this.completion = completion;
    }

    @Override
    void begun(ClientCall<Q, R> newAttempt) {
        result = null;
        conflict = null;
    }

    @Override
    public void onMessage(R message) {
        try {
            result = reader.apply(message);
        } catch (ConflictException several) {
            conflict = several;
        }
    }

    @Override
    Input ended() {
        if (result == null && conflict == null) return NO_RESPONSE;
        Header header = conflict == null ? result.header() : conflict.siblings().header();
        core().routing().met(header.clusterId(), header.epoch());
        return new Input.Answered(header.node());
    }

    @Override
    void succeeded() {
        if (conflict == null) completion.succeeded(result);
        else completion.failed(conflict);
    }

    @Override
    void failed(KvException why) {
        completion.failed(why);
    }
}
