package io.quorate.deploy.operations;

import io.quorate.deploy.chaos.SmallDisk;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The file system of one member, which can be full, hang, or lose its data. Needs root. */
final class MemberDisk implements AutoCloseable {

    /** The threads of a node that sync files, with their ids. Tracing others would slow it down. */
    private static final Pattern DISK_THREAD =
            Pattern.compile("(?m)^ *(\\d+) +(journal|state|hosting|rocksdb)");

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
        tracer.ifPresent(
                running -> {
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
