package io.quorate.cli.base;

import io.quorate.client.KvException;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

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

    /** Waits for all futures, and returns the results of those that did not fail. */
    public static <T> List<T> successful(List<CompletableFuture<T>> futures) {
        return futures.stream()
                .flatMap(future -> future.handle((result, _) -> Stream.ofNullable(result)).join())
                .toList();
    }
}
