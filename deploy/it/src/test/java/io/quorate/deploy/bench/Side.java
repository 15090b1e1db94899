package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import io.quorate.deploy.harness.ProcessStats;
import io.quorate.deploy.harness.SystemCommands;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster and its load, which take turns with others. All other sides stand still meanwhile, so a
 * machine whose speed changes treats them alike.
 */
record Side(Cluster cluster, Program load) {

    /** The processor time that a side has taken up to a moment. */
    record Usage(
            long atNanos,
            Duration nodes,
            Duration compilers,
            Duration compactions,
            Duration client) {

        /** The share of the nodes' time since {@code before} that their JIT compilers took. */
        double compilerPercentSince(Usage before) {
            return percentSince(before, compilers.minus(before.compilers));
        }

        /** The same for RocksDB's compactions. */
        double compactionPercentSince(Usage before) {
            return percentSince(before, compactions.minus(before.compactions));
        }

        private double percentSince(Usage before, Duration part) {
            return 100.0 * part.toMillis() / Math.max(1, nodes.minus(before.nodes).toMillis());
        }
    }

    Usage usage() {
        return new Usage(
                System.nanoTime(),
                cluster.cpu(),
                cluster.compilerCpu(),
                cluster.threadCpu("rocksdb:low"),
                ProcessStats.cpu(load.process().pid()));
    }

    /** Lets each side run once for this long. The last one goes on running. */
    static void takeTurns(List<Side> sides, Duration turn) throws InterruptedException {
        for (Side side : sides) {
            for (Side other : sides) if (!other.equals(side)) other.signal("STOP");
            side.signal("CONT");
            Thread.sleep(turn);
        }
    }

    /** Sends all its processes a signal at once. The load may have ended. */
    void signal(String name) {
        var pids = new ArrayList<>(cluster.pids());
        if (load.process().isAlive()) pids.add(load.process().pid());
        String kill = "kill -" + name + pids.stream().map(pid -> " " + pid).collect(joining());
        var _ = SystemCommands.succeeds(List.of("sh", "-c", kill));
    }
}
