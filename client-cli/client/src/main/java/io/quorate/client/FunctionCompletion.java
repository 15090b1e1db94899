package io.quorate.client;

import java.util.function.Consumer;

/** A completion made of two functions, one for each way in which a call can end. */
record FunctionCompletion<T>(Consumer<T> onSuccess, Consumer<KvException> onFailure)
        implements Completion<T> {

    @Override
    public void succeeded(T result) {
        onSuccess.accept(result);
    }

    @Override
    public void failed(KvException why) {
        onFailure.accept(why);
    }
}
