package io.quorate.testkit;

import io.quorate.testkit.process.NodeRunner;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Waits for members, and shows their logs if the wait fails. */
final class MemberWaiter {

    /** The timeout of a wait: far more than a start takes, even on a busy machine. */
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int LOG_LINES_SHOWN = 40;

    private MemberWaiter() {}

    /** Waits until each of these members answers an HTTP path with status 200. */
    static void awaitPage(String path, List<Node> nodes) {
        var all = Optional.of(nodes);
        await(path, nodes, () -> all.filter(its -> its.stream().allMatch(n -> hasPage(n, path))));
    }

    /**
     * Polls until the request yields a value. Fails if a member exits or the time runs out, with a
     * message that names what was {@code wanted}.
     */
    static <T> T await(String wanted, List<Node> nodes, Supplier<Optional<T>> request) {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            Optional<T> response = request.get();
            if (response.isPresent()) return response.get();
            if (!nodes.stream().allMatch(Node::isAlive)) throw failure("a member has ended", nodes);
            if (System.nanoTime() - end > 0) throw failure("no " + wanted + " in time", nodes);
            if (Thread.currentThread().isInterrupted()) throw failure("interrupted", nodes);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private static IllegalStateException failure(String what, List<Node> nodes) {
        return new IllegalStateException(
                what + nodes.stream().map(MemberWaiter::lastWords).collect(Collectors.joining()));
    }

    private static String lastWords(Node node) {
        List<String> log = node.log().lines().toList();
        List<String> shown = log.subList(Math.max(0, log.size() - LOG_LINES_SHOWN), log.size());
        String state = node.isAlive() ? "runs" : "has ended";
        return "\n\n%s %s. The end of its log:\n%s"
                .formatted(node.id(), state, String.join("\n", shown));
    }

    private static boolean hasPage(Node node, String path) {
        return NodeRunner.page(node.httpAddress(), path).isPresent();
    }
}
