package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

final class DirectoryTest {

    private static final GroupId SECOND = new GroupId(2);
    private static final GroupId THIRD = new GroupId(3);

    private static Directory with(Directory before, int keyspace) {
        return before.with(
                new Keyspace(
                        keyspace,
                        "k" + keyspace,
                        1,
                        Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE,
                        new Usage(0, 0),
                        Keyspace.Stage.LIVE),
                new Route.InGroup(EngineKind.RAFT, Members.NONE));
    }

    @Test
    void theNumberOfAnEndedGroupIsNotGivenAgain() {
        Directory ended = with(Directory.EMPTY, 7).without(7);
        assertEquals(
                THIRD, with(Directory.decode(ended.encode()), 8).locations().getFirst().group());
    }

    @Test
    void onlyAGroupThatHasExistedHasEnded() {
        Directory directory = with(with(Directory.EMPTY, 7), 8).without(7);
        assertEquals(
                List.of(SECOND),
                IntStream.rangeClosed(1, 4)
                        .mapToObj(GroupId::new)
                        .filter(directory::hasEnded)
                        .toList());
    }

    @Test
    void onlyAChangeRaisesTheVersion() {
        Directory made = with(Directory.EMPTY, 7);
        assertEquals(
                List.of(1L, 1L, 2L),
                List.of(made.version(), made.without(8).version(), made.without(7).version()));
    }

    @Test
    void aDirectoryIsFullWithoutANumberForAnotherGroup() {
        assertTrue(
                new Directory(
                                1,
                                new GroupId(Integer.MAX_VALUE),
                                List.of(),
                                Zones.NONE,
                                Sites.NONE,
                                PlacementSettings.NONE)
                        .limitFor(new Route.InGroup(EngineKind.RAFT, Members.NONE))
                        .isPresent());
    }

    /** Releases without zones must be able to read it. */
    @Test
    void aDirectoryWithoutZonesEndsWithItsLocations() {
        assertEquals(Bytes.wrap(new byte[] {0, 1, 0}), Directory.EMPTY.encode());
    }
}
