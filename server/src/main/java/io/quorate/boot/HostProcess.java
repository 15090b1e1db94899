package io.quorate.boot;

import io.quorate.boot.log.Logging;
import io.quorate.boot.storage.MemoryBudget;
import io.quorate.core.NodeId;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a node gets from the process in which it runs.
 *
 * @param fatal learns of failures that no node survives; it must end the process, or halt the node
 * @param threadPrefix goes before the name of the node's loop, which writes most lines of the log
 * @param linesDropped the lines of the log that nobody read in time
 * @param linesSuppressed the lines of the log whose kind came too often
 */
public record HostProcess(
        Consumer<Throwable> fatal,
        MemoryBudget memory,
        String threadPrefix,
        LongSupplier linesDropped,
        LongSupplier linesSuppressed) {

    /** The process of {@code kvd}, which runs nothing else. */
    public static HostProcess dedicated(Consumer<Throwable> fatal) {
        return new HostProcess(
                fatal,
                MemoryBudget.ofProcess(),
                "",
                Logging::linesDropped,
                Logging::linesSuppressed);
    }

    /** The process of another program, which has its own logging and may run more nodes. */
    public static HostProcess shared(NodeId node, Consumer<Throwable> fatal) {
        return new HostProcess(
                fatal, MemoryBudget.ofEmbeddedNode(), node.name() + "-", () -> 0, () -> 0);
    }
}
