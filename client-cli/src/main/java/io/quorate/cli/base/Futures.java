package io.quorate.cli.base;

import io.quorate.client.KvException;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Waits for the client's futures. */
public final class Futures {

    private Futures() {}

    /** Returns the result, or throws the {@link KvException} as a blocking call would. */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof KvException why) throw why;
            throw failed;
        }
    }
}
