package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.quorate.client.core.Floors;
import io.quorate.v1.Event;
import io.quorate.v1.WatchResponse;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class PartitionChangesTest {

    private static final int GROUP = 2;

    private final PartitionChanges changes = new PartitionChanges(ByteString.EMPTY);

    /**
     * Each update with changes, as its revision, its number of changes, and its token's revision.
     */
    private final List<String> updates = new ArrayList<>();

    private void arrives(long through, long... revisions) {
        var floors = new TreeMap<>(Map.of(GROUP, new Floors.Floor(through, 0)));
        var response = WatchResponse.newBuilder().setThrough(through);
        response.getHeaderBuilder()
                .setGroup(GROUP)
                .setRevisions(Token.of(new Floors(1, 0, floors, new TreeMap<>())).bytes());
        for (long revision : revisions)
            response.addEventsBuilder()
                    .setType(Event.Type.PUT)
                    .getKvBuilder()
                    .setModRevision(revision);
        changes.arrived(
                response.build(),
                (update, token) -> {
                    long after = token.get().floors().groups().get(GROUP).read();
                    if (!update.isMark())
                        updates.add(
                                update.revision() + " " + update.changes().size() + " " + after);
                });
    }

    @Test
    void eachRevisionOfAResponseHasItsOwnToken() {
        arrives(9, 5, 7, 7);
        assertEquals(List.of("5 1 5", "7 2 7"), updates);
    }

    @Test
    void aRevisionIsPassedOnWhole() {
        arrives(4, 5, 5);
        arrives(5, 5);
        assertEquals(List.of("5 3 5"), updates);
    }

    @Test
    void aNewStreamSendsAnUnfinishedRevisionAgain() {
        arrives(4, 5);
        assertEquals(4, Token.of(changes.restart()).floors().groups().get(GROUP).read());
        arrives(5, 5, 5);
        assertEquals(List.of("5 2 5"), updates);
    }
}
