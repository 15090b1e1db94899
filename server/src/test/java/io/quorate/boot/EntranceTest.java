package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.NodeId;
import io.quorate.replica.Belonging;
import io.quorate.replica.Footing;
import io.quorate.replica.node.Residents;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A node with a new data directory, whose disk is full when the members accept or refuse it. */
final class EntranceTest {

    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Residents residents = new Residents(1, () -> 0, _ -> {});

    @TempDir Path directory;
    private Path obstacle;
    private Storage storage;
    private Belonging belonging;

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
        KvdConfig config = assertInstanceOf(Kvd.Wish.Run.class, Kvd.read(flags, Map.of())).config();
        storage = Storage.open(config, StoreListener.NOBODY);
        belonging =
                new Entrance(config, storage, residents, channel.eventLoop(), new Happenings())
                        .belonging();
        obstacle = Files.createDirectory(directory.resolve(Ties.FILE + ".new"));
    }

    @AfterEach
    void stop() throws IOException {
        storage.journal().close();
        storage.close();
    }

    private Footing stored() throws IOException {
        return Ties.read(directory).orElseThrow().footing();
    }

    private void diskHasRoom() throws IOException {
        Files.delete(obstacle);
        channel.advanceTimeBy(Entrance.AGAIN_SECONDS, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void aNodeThatAllAcceptTakesPartAndStoresThatWhenThereIsRoom() throws IOException {
        belonging.taken(0, N2);
        belonging.taken(0, N3);
        assertTrue(belonging.takesPart());
        assertEquals(new Footing.New(), stored());
        diskHasRoom();
        assertEquals(new Footing.Sure(), stored());
    }

    @Test
    void aNodeThatLostItsDiskServesNobodyAtOnce() throws IOException {
        belonging.refused(N3);
        assertFalse(belonging.takesPart());
        assertTrue(residents.isRefusing());
        diskHasRoom();
        assertEquals(new Footing.Refused(N3), stored());
    }
}
