package io.quorate.deploy.operations;

import io.quorate.deploy.chaos.SmallDisk;
import io.quorate.deploy.failure.BitFlipper;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;

/** The file system of one member, which can be full, hang, rot or lose its data. Needs root. */
final class MemberDisk implements AutoCloseable {

    /** The threads of a node that sync files, with their ids. Tracing others would slow it down. */
    private static final Pattern DISK_THREAD =
            Pattern.compile("(?m)^ *(\\d+) +(journal|state|hosting|rocksdb)");

    /** A member refuses writes with less than 128 MiB free. */
    private static final long RESERVE_BYTES = 100 << 20;

    /** These bytes of a table belong to its first block of rows. */
    private static final int FIRST_BLOCK_BYTES = 16;

    private final SmallDisk fileSystem;
    private Optional<Process> tracer = Optional.empty();

    MemberDisk(String campaign, int number) {
        fileSystem = SmallDisk.ofMember(campaign, number).orElseThrow();
    }

    Path dataDir() {
        return fileSystem.directory().resolve("data");
    }

    void fill() {
        fileSystem.fill();
    }

    /** Fills it as far as the member's own writes would. */
    void fillToReserve() {
        fileSystem.fillUpTo(RESERVE_BYTES);
    }

    /** Flips a bit in the largest table of each store, and returns those. No node may run. */
    List<Path> flipBits() {
        var flipper = new BitFlipper();
        var bySize = Comparator.<Path>comparingLong(table -> table.toFile().length());
        Map<Path, Path> largest = new TreeMap<>();
        for (Path table : BitFlipper.files(dataDir(), ".*[.]sst"))
            largest.merge(table.getParent(), table, BinaryOperator.maxBy(bySize));
        largest.values().forEach(table -> flipper.flip(table, 0, FIRST_BLOCK_BYTES));
        return List.copyOf(largest.values());
    }

    void free() {
        fileSystem.clear();
    }

    void wipe() {
        Distribution.deleteTree(dataDir());
    }

    /** No sync of this process returns until {@link #resume}. */
    void hang(long pid) {
        List<String> command = new ArrayList<>();
        command.add(RequiredTools.find("strace", "strace").toString());
        command.add("--output=/dev/null");
        command.add("--inject=fsync,fdatasync:delay_enter=3600s");
        String threads = SystemCommands.run("ps", "-L", "-o", "tid,comm", "-p", Long.toString(pid));
        List<String> ids = DISK_THREAD.matcher(threads).results().map(it -> it.group(1)).toList();
        ids.forEach(id -> command.add("--attach=" + id));
        try {
            Process started = new ProcessBuilder(command).start();
            Orphans.watch(started);
            tracer = Optional.of(started);
            for (int i = 0; i < ids.size(); i++) {
                String said = String.valueOf(started.errorReader().readLine());
                RequiredTools.require(
                        said.endsWith("attached"), "the right to trace (" + said + ")");
            }
        } catch (IOException cannotTrace) {
            throw new UncheckedIOException(cannotTrace);
        }
    }

    /** The syncs that waited go on. */
    void resume() {
        tracer.ifPresent(running -> {
            running.destroyForcibly();
            running.onExit().join();
        });
        tracer = Optional.empty();
    }

    @Override
    public void close() {
        resume();
        fileSystem.close();
    }
}
