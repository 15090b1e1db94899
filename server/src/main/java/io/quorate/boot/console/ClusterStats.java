package io.quorate.boot.console;

import io.quorate.adapter.http.AccessRefusal;
import io.quorate.api.console.InternalClient;
import io.quorate.api.console.MemberMeasurements;
import io.quorate.api.console.MemberStatus.Peer;
import io.quorate.call.CallFailedException;
import io.quorate.call.RecentLoad;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.json.JsonText;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Collects the disks, the load and the replicas of all members, as JSON. The directory says which
 * replicas there should be. It names all keyspaces, so the caller must have the right to observe.
 */
record ClusterStats(InternalClient client, NodeId self, Directory directory) {

    /** A member's measurements, or why there are none. */
    private record Report(String id, Optional<MemberMeasurements> measurements, String why) {

        static Report missing(String id, String why) {
            return new Report(id, Optional.empty(), why);
        }

        void write(JsonText json) {
            json.object().field("id", id).field("why", why);
            measurements.ifPresent(present -> present.write(json));
            json.end();
        }
    }

    CompletionStage<String> collect(int samplesMax) {
        return client.status().thenCompose(own -> collect(own.peers(), samplesMax));
    }

    private CompletionStage<String> collect(List<Peer> members, int samplesMax) {
        var json = new JsonText().object().field("at", System.currentTimeMillis());
        json.field("periodMillis", RecentLoad.PERIOD.toMillis()).list("groups");
        directory.locations().forEach(location -> write(location, json));
        json.endList().list("reports");
        List<CompletableFuture<Report>> reports =
                members.stream().map(member -> ask(member, samplesMax)).toList();
        return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    reports.forEach(report -> report.join().write(json));
                    return json.endList().end().toString();
                });
    }

    /** Ignores a response from another member that has taken this member's address. */
    private CompletableFuture<Report> ask(Peer member, int samplesMax) {
        String id = member.id();
        CompletionStage<MemberMeasurements> response =
                id.equals(self.name())
                        ? client.measure(samplesMax)
                        : client.measure(member, samplesMax);
        return response.thenApply(said ->
                        said.id().equals(id)
                                ? new Report(id, Optional.of(said), "")
                                : Report.missing(id, said.id() + " answers at its address"))
                .exceptionally(
                        failure -> Report.missing(id, describe(AccessRefusal.unwrap(failure))))
                .toCompletableFuture();
    }

    private static String describe(Throwable failure) {
        return failure instanceof CallFailedException call && call.isUnimplemented()
                ? "it runs an older release"
                : String.valueOf(failure.getMessage());
    }

    /** Writes a group or a ring. A group on all members has no list of replicas. */
    private static void write(KeyspaceLocation location, JsonText json) {
        json.object()
                .field("number", location.group().value())
                .field("keyspace", location.keyspace().name());
        location.engine().ifPresent(engine -> json.field("engine", engine.word()));
        location.partition().ifPresent(partition -> json.field("partition", partition.index()));
        if (location.isDeleting()) json.field("deleting", true);
        location.placed().ifPresent(set -> write(set, json));
        location.ring().ifPresent(ring -> write(ring, json));
        json.end();
    }

    private static void write(ReplicaSet set, JsonText json) {
        json.field("copies", Math.max(set.copies(), set.replicas().size()));
        writeHolders(NodeId.nodesOf(set.replicas()), json);
    }

    private static void write(Ring ring, JsonText json) {
        json.field("copies", ring.goal().settings().copies())
                .field("r", ring.settings().r())
                .field("w", ring.settings().w())
                .field("conflict", NodeStatsJson.word(ring.settings().conflict()));
        writeHolders(ring.holders(), json);
    }

    private static void writeHolders(Collection<NodeId> nodes, JsonText json) {
        json.list("holders");
        nodes.stream().map(NodeId::name).sorted().forEach(json::element);
        json.endList();
    }
}
