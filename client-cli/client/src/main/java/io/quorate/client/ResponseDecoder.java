package io.quorate.client;

import io.quorate.client.core.Failure;
import io.quorate.client.internal.call.ResponseHandler;

import java.util.function.Function;

/** Converts a call's response to a result, and passes that or the failure to the caller. */
final class ResponseDecoder<R, T extends CallResult> implements ResponseHandler<R> {

    final Completion<? super T> completion;
    private final Function<R, T> reader;
    private T result;
    private ConflictException conflict;

    ResponseDecoder(Function<R, T> reader, Completion<? super T> completion) {
        this.reader = reader;
        this.completion = completion;
    }

    @Override
    public Origin decode(R response) {
        try {
            result = reader.apply(response);
            conflict = null;
        } catch (ConflictException several) {
            conflict = several;
        }
        Header header = conflict == null ? result.header() : conflict.siblings().header();
        return new Origin(header.clusterId(), header.epoch(), header.node());
    }

    @Override
    public void succeeded() {
        if (conflict == null) completion.succeeded(result);
        else completion.failed(conflict);
    }

    @Override
    public void failed(Failure why) {
        completion.failed(KvException.of(why));
    }
}
