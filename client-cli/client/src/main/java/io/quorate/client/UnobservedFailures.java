package io.quorate.client;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** Collects failed futures that the user has never looked at, so their errors are not lost. */
final class UnobservedFailures {

    /** The most failed futures to keep. Later ones mostly fail for the same reason. */
    private static final int REMEMBERED_MAX = 1_000;

    private final Queue<UserFuture<?>> failed = new ArrayBlockingQueue<>(REMEMBERED_MAX);

    void add(UserFuture<?> future) {
        if (failed.offer(future)) return;
        if (failed.removeIf(UserFuture::isObserved)) failed.offer(future);
    }

    /** Throws the first failure whose future nobody has used, and forgets all failures. */
    void throwFirst() {
        Optional<UserFuture<?>> first =
                failed.stream().filter(each -> !each.isObserved()).findFirst();
        failed.clear();
        first.ifPresent(CallFutures::result);
    }
}
