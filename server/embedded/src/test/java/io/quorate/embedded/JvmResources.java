package io.quorate.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The threads and open files of this JVM at one moment. */
record JvmResources(List<String> all) {

    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(20);

    /** The JDK starts these for all code of a JVM, when some code first needs them. */
    private static final String OF_THE_JDK =
            "thread (ForkJoinPool.*|process reaper.*|.*-Poller|VirtualThread-.*|Keep-Alive-.*"
                    + "|Cleaner-\\d+)|file .*(\\.jar|\\.so|/modules|random)";

    static JvmResources now() {
        List<String> all = new ArrayList<>();
        Thread.getAllStackTraces().keySet().forEach(its -> all.add("thread " + its.getName()));
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            files.flatMap(JvmResources::target).forEach(its -> all.add("file " + its));
        } catch (IOException noProc) {
            throw new UncheckedIOException(noProc);
        }
        all.removeIf(name -> name.matches(OF_THE_JDK));
        return new JvmResources(all);
    }

    private static Stream<Path> target(Path descriptor) {
        try {
            return Stream.of(Files.readSymbolicLink(descriptor));
        } catch (IOException closedMeanwhile) {
            return Stream.empty();
        }
    }

    /**
     * Waits until the JVM has no others than these. Those of gRPC and Netty end a second later. One
     * look without them is enough: Netty starts its global thread again for any late callback.
     */
    void awaitNoMore() {
        long end = System.nanoTime() + DEADLINE.toNanos();
        List<String> added = added();
        while (!added.isEmpty() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(POLL.toNanos());
            added = added();
        }
        assertEquals(List.of(), added);
    }

    private List<String> added() {
        List<String> added = now().all;
        all.forEach(added::remove);
        return added;
    }
}
