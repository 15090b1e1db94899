package io.quorate.boot.console;

import io.quorate.core.NodeId;
import io.quorate.json.JsonText;
import io.quorate.replica.placement.PlacementStatus;

import java.util.Collection;
import java.util.Optional;

/** Writes the map of placed groups and rings for the console. */
record PlacementJson(JsonText json) {

    void write(PlacementStatus status) {
        json.object("placement").field("paused", status.settings().isPaused()).list("members");
        for (PlacementStatus.Node node : status.nodes()) {
            String state = node.isDraining() ? "draining" : "";
            json.object()
                    .field("id", node.state().id().name())
                    .field("state", node.state().isUp() ? state : "down")
                    .end();
        }
        json.endList().list("groups");
        status.groupsAndRings().forEach(this::group);
        json.endList().end();
    }

    private void group(PlacementStatus.Group group) {
        json.object()
                .field("keyspace", group.keyspace())
                .field("copies", group.copies())
                .field("up", group.copiesUp())
                .field("leader", name(group.leader()))
                .field("bytes", group.bytes())
                .field("replicas", names(group.replicas()))
                .field("learners", names(group.learners()));
        group.obstacle().ifPresent(obstacle -> json.field("obstacle", obstacle.why()));
        group.move().ifPresent(this::move);
        group.partition().ifPresent(this::partition);
        json.end();
    }

    private void partition(PlacementStatus.PartitionReport partition) {
        json.object("partition").field("index", partition.index());
        partition
                .contents()
                .ifPresent(contents ->
                        json.field("keys", contents.usage().keys())
                                .field("bytes", contents.usage().bytes())
                                .field("revision", contents.revision()));
        json.end();
    }

    private void move(PlacementStatus.Move move) {
        json.object("move")
                .field("from", name(move.from()))
                .field("to", name(move.to()))
                .field("reason", move.reason())
                .field(
                        "stage",
                        move.isCancelled() ? "cancelled" : NodeStatsJson.word(move.progress()))
                .field("bytes", move.copiedBytes())
                .end();
    }

    private static String name(Optional<NodeId> node) {
        return node.map(NodeId::name).orElse("");
    }

    private static String names(Collection<NodeId> nodes) {
        return String.join(",", nodes.stream().map(NodeId::name).toList());
    }
}
