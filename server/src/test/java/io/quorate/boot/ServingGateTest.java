package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.storage.JournalBinding;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.NodeId;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.LostDiskGuard;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A node with a new data directory, whose disk is full when the members accept or refuse it. */
final class ServingGateTest {

    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final GroupScheduler residents = new GroupScheduler(1, () -> 0, _ -> {});

    @TempDir Path directory;
    private Path error;
    private NodeStorage storage;
    private LostDiskGuard belonging;

    /** A directory in place of the file that is written first fails like a full disk. */
    @BeforeEach
    void start() throws Exception {
        List<String> flags =
                List.of(
                        "--id",
                        "n1",
                        "--initial-cluster",
                        "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203",
                        "--data-dir",
                        directory.toString(),
                        "--journal-segment-size",
                        "8MiB");
        KvdConfig config = NodeFlags.config(flags);
        storage = NodeStorage.open(config, StoreListener.NONE);
        belonging =
                new ServingGate(config, storage, residents, channel.eventLoop(), new RecentEvents())
                        .lostDiskGuard();
        error = Files.createDirectory(directory.resolve(JournalBinding.FILE + ".new"));
    }

    @AfterEach
    void stop() throws IOException {
        storage.journal().close();
        storage.close();
    }

    private DataDirStatus stored() throws IOException {
        return JournalBinding.read(directory).orElseThrow().status();
    }

    private void diskHasRoom() throws IOException {
        Files.delete(error);
        channel.advanceTimeBy(ServingGate.RETRY_SECONDS, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void anAcceptedNodeTakesPartAndStoresThatOnceTheDiskHasSpace() throws IOException {
        belonging.accepted(0, N2);
        belonging.accepted(0, N3);
        assertTrue(belonging.participates());
        assertEquals(new DataDirStatus.New(), stored());
        diskHasRoom();
        assertEquals(new DataDirStatus.Confirmed(), stored());
    }

    @Test
    void aNodeThatLostItsDiskServesNobodyAtOnce() throws IOException {
        belonging.refused(N3);
        assertFalse(belonging.participates());
        assertTrue(residents.isRefusing());
        diskHasRoom();
        assertEquals(new DataDirStatus.Refused(N3), stored());
    }
}
