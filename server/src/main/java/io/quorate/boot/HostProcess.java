package io.quorate.boot;

import io.quorate.boot.log.Logging;
import io.quorate.boot.storage.MemoryBudget;
import io.quorate.core.NodeId;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a node gets from the process in which it runs.
 *
 * @param fatal called with unrecoverable failures; it must end the process, or halt the node
 * @param threadPrefix the prefix of the event loop's thread name, which appears in most log lines
 * @param linesDropped counts log lines dropped because the output was too slow
 * @param linesSuppressed counts log lines dropped by the rate limit
 * @param ringLosses how often the node found lost data in quorum keyspaces before its last restart
 *     within this process. A repair restarts the node within seconds, often before a scrape has
 *     seen the loss that must raise an alert.
 */
public record HostProcess(
        Consumer<Throwable> fatal,
        MemoryBudget memory,
        String threadPrefix,
        LongSupplier linesDropped,
        LongSupplier linesSuppressed,
        AtomicLong ringLosses) {

    /** A {@code kvd} process, which runs one node and nothing else. */
    public static HostProcess dedicated(Consumer<Throwable> fatal) {
        return new HostProcess(
                fatal,
                MemoryBudget.ofProcess(),
                "",
                Logging::linesDropped,
                Logging::linesSuppressed,
                new AtomicLong());
    }

    /** The host of an embedded node: a program that has its own logging and may run more nodes. */
    public static HostProcess shared(NodeId node, Consumer<Throwable> fatal) {
        return new HostProcess(
                fatal,
                MemoryBudget.ofEmbeddedNode(),
                node.name() + "-",
                () -> 0,
                () -> 0,
                new AtomicLong());
    }
}
