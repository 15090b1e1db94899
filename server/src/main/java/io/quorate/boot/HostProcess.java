package io.quorate.boot;

import io.quorate.boot.log.Logging;
import io.quorate.boot.storage.MemoryBudget;
import io.quorate.core.NodeId;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a node gets from the process in which it runs.
 *
 * @param fatal called with unrecoverable failures; it must end the process, or halt the node
 * @param threadPrefix the prefix of the event loop's thread name, which appears in most log lines
 * @param linesDropped counts log lines dropped because the output was too slow
 * @param linesSuppressed counts log lines dropped by the rate limit
 */
public record HostProcess(
        Consumer<Throwable> fatal,
        MemoryBudget memory,
        String threadPrefix,
        LongSupplier linesDropped,
        LongSupplier linesSuppressed) {

    /** A {@code kvd} process, which runs one node and nothing else. */
    public static HostProcess dedicated(Consumer<Throwable> fatal) {
        return new HostProcess(
                fatal,
                MemoryBudget.ofProcess(),
                "",
                Logging::linesDropped,
                Logging::linesSuppressed);
    }

    /** The host of an embedded node: a program that has its own logging and may run more nodes. */
    public static HostProcess shared(NodeId node, Consumer<Throwable> fatal) {
        return new HostProcess(
                fatal, MemoryBudget.ofEmbeddedNode(), node.name() + "-", () -> 0, () -> 0);
    }
}
