package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.Floors;
import io.quorate.client.core.WatchInput;
import io.quorate.v1.WatchResponse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Turns the responses of a watch across partitions into updates, and keeps the token from which a
 * new stream goes on. Owned by the event loop.
 */
final class PartitionChanges {

    /** The changes of each partition's revision that has arrived only in part. */
    private final Map<Integer, List<WatchInput.Dated<KeyChange>>> held = new HashMap<>();

    private ByteString token;

    /** {@code after} is empty unless the watch resumes. */
    PartitionChanges(ByteString after) {
        this.token = after;
    }

    /** The token for a new stream, which sends again what has arrived only in part. */
    ByteString restart() {
        held.clear();
        return token;
    }

    /** Passes on each whole revision, and then a mark. A token is made only if somebody asks. */
    void arrived(WatchResponse response, BiConsumer<WatchUpdate, Supplier<Token>> to) {
        String node = response.getHeader().getNode();
        int group = response.getHeader().getGroup();
        ByteString latest = response.getHeader().getRevisions();
        token = latest;
        List<WatchInput.Dated<KeyChange>> events =
                held.computeIfAbsent(group, number -> new ArrayList<>());
        events.addAll(Wire.arrived(response).events());
        var revisions = new TreeMap<Long, List<KeyChange>>();
        for (WatchInput.Dated<KeyChange> event : events) {
            if (event.revision() <= response.getThrough())
                revisions
                        .computeIfAbsent(event.revision(), revision -> new ArrayList<>())
                        .add(event.event());
        }
        events.removeIf(event -> event.revision() <= response.getThrough());
        revisions.forEach((revision, changes) ->
                to.accept(
                        new WatchUpdate(node, revision, List.copyOf(changes)),
                        () -> at(latest, group, revision)));
        to.accept(new WatchUpdate(node, response.getThrough(), List.of()), () -> Token.of(latest));
    }

    /** A token in which one partition stands at an earlier revision. */
    private static Token at(ByteString latest, int group, long revision) {
        Floors floors = Token.of(latest).floors();
        var groups = new TreeMap<>(floors.groups());
        groups.put(group, new Floors.Floor(revision, 0));
        return Token.of(new Floors(floors.clusterId(), floors.epoch(), groups, floors.vectors()));
    }
}
