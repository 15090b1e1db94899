package io.quorate.client;

import io.quorate.client.internal.Log;

/** Catches the exceptions of a user's completion, so that they do not stop the event loop. */
record GuardedCompletion<T>(Completion<? super T> completion) implements Completion<T> {

    private static final String THREW = "A completion threw an exception, which it must not do";

    @Override
    public void succeeded(T result) {
        try {
            completion.succeeded(result);
        } catch (RuntimeException | Error thrown) {
            Log.warn(THREW, thrown);
        }
    }

    @Override
    public void failed(KvException why) {
        try {
            completion.failed(why);
        } catch (RuntimeException | Error thrown) {
            Log.warn(THREW, thrown);
        }
    }
}
