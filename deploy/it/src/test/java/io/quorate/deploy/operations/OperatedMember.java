package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.NodeEnvironment;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A node with its disk, and the condition that the campaign has put it in. For one thread. */
final class OperatedMember implements AutoCloseable {

    /** The distribution whose {@code kvd} runs. The clients are always this build's. */
    private static final Path SERVER =
            Path.of(System.getProperty("operations.server", Distribution.home().toString()));

    final String id;
    final MemberDisk disk;
    MemberCondition condition = MemberCondition.SOUND;

    private final Path logs;
    private final UnaryOperator<String> advertised;
    private final List<String> clusterFlags = new ArrayList<>();
    private Optional<String> movedTo = Optional.empty();
    private String advertiseFlag;
    private KvdNode process;

    /**
     * @param advertised the address that it tells clients, by the address of its listener
     */
    OperatedMember(String id, MemberDisk disk, Path logs, UnaryOperator<String> advertised) {
        this.id = id;
        this.disk = disk;
        this.logs = logs;
        this.advertised = advertised;
        takeNewAddresses();
    }

    private void takeNewAddresses() {
        process = new KvdNode(id, logs, NodeEnvironment.onLoopback().withData(disk.dataDir()));
        process.install(SERVER);
        advertiseFlag = "--advertise-client=" + advertised.apply(process.clientAddress());
    }

    KvdNode process() {
        return process;
    }

    /** Sets the flags by which it finds its cluster, at every start. */
    void addClusterFlags(String... flags) {
        clusterFlags.addAll(List.of(flags));
    }

    /** Starts it, with flags for this start alone. Does not wait. */
    void start(String... extraFlags) {
        List<String> flags = new ArrayList<>(process.ownFlags());
        flags.add(advertiseFlag);
        // Five nodes with three groups each would keep a busy machine in elections.
        flags.addAll(List.of("--election-timeout=3s", "--heartbeat=250ms"));
        flags.addAll(clusterFlags);
        movedTo.ifPresent(flags::add);
        flags.addAll(List.of(extraFlags));
        process.startWith(flags);
    }

    void stop() {
        assertEquals(0, process.terminate(), "the exit code of " + id);
    }

    void kill() {
        process.kill();
        process.awaitEnd();
    }

    /** It has other addresses from its next start on. It must not run. */
    void move() {
        process.close();
        takeNewAddresses();
        movedTo = Optional.of("--moved-to=" + process.member());
    }

    @Override
    public void close() {
        disk.resume();
        process.close();
        disk.close();
    }

    static boolean isThisBuild() {
        return SERVER.equals(Distribution.home());
    }
}
