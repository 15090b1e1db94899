package io.quorate.client;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** Failures that would be lost, because nobody has used the futures that hold them. */
final class UnobservedFailures {

    /** How many to remember. Later ones mostly fail for the same reason. */
    private static final int REMEMBERED_MAX = 1_000;

    private final Queue<UserFuture<?>> failed = new ArrayBlockingQueue<>(REMEMBERED_MAX);

    void add(UserFuture<?> future) {
        if (failed.offer(future)) return;
        if (failed.removeIf(UserFuture::isObserved)) failed.offer(future);
    }

    /** Throws the first one whose future nobody has used, and clears all. */
    void throwFirst() {
        Optional<UserFuture<?>> first =
                failed.stream().filter(each -> !each.isObserved()).findFirst();
        failed.clear();
        first.ifPresent(CallFutures::result);
    }
}
