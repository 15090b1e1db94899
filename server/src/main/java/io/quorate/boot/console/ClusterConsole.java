package io.quorate.boot.console;

import io.quorate.adapter.http.AccessRefusal;
import io.quorate.adapter.http.Console;
import io.quorate.adapter.http.Visitor;
import io.quorate.adapter.metrics.LoadStats;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.adapter.metrics.PeerMetrics;
import io.quorate.adapter.tls.Port;
import io.quorate.api.console.InternalClient;
import io.quorate.api.console.InternalKeyReader;
import io.quorate.api.console.InternalKeyWriter;
import io.quorate.api.console.InternalListings;
import io.quorate.api.console.MemberStatus;
import io.quorate.api.console.MemberStatus.Peer;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.KvdVersion;
import io.quorate.boot.config.PlainTextPorts;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.json.JsonText;
import io.quorate.replica.api.ReplicaInput.ReadLevel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Collects the web console's data from all members that respond, through the public API. In the
 * cluster's state, the groups, quorum keyspaces and liveness come from this node alone.
 */
public final class ClusterConsole implements Console {

    /** How many queries run at once. Each may hold a page of keys, and takes the replica's time. */
    private static final int QUERIES_MAX = 8;

    /** How many polls of the members' statistics run at once: one for each page that is served. */
    private static final int POLLS_MAX = 32;

    private final KvdConfig config;
    private final NodeId self;
    private final String version = KvdVersion.current();
    private final InternalClient client;
    private final Semaphore queries = new Semaphore(QUERIES_MAX);
    private final Semaphore polls = new Semaphore(POLLS_MAX);

    private final List<Port> plainTextPorts;
    private final NodeMetrics metrics;
    private final Supplier<NodeStats> nodeStats;
    private final Supplier<Directory> directory;
    private final RecentEvents events;

    public ClusterConsole(
            KvdConfig config,
            InternalClient client,
            NodeMetrics metrics,
            Supplier<NodeStats> nodeStats,
            Supplier<Directory> directory,
            RecentEvents events) {
        this.config = config;
        this.self = config.id();
        this.client = client;
        this.plainTextPorts = PlainTextPorts.exposed(config);
        this.metrics = metrics;
        this.nodeStats = nodeStats;
        this.directory = directory;
        this.events = events;
    }

    /** One member's status, or why there is none, and how long the request took. */
    private record StatusResponse(
            Peer peer, Optional<MemberStatus> status, String why, long nanos) {}

    @Override
    public CompletionStage<String> clusterState(Optional<Visitor> visitor) {
        InternalClient caller = clientOf(visitor);
        return queryStatus(new Peer(self.name(), "", "", true), caller.status())
                .thenCompose(own -> others(caller, own).thenApply(others -> json(own, others)));
    }

    private InternalClient clientOf(Optional<Visitor> visitor) {
        return visitor.map(eachVisitor ->
                        client.onBehalfOf(eachVisitor.address(), eachVisitor.secret()))
                .orElse(client);
    }

    private CompletionStage<List<StatusResponse>> others(
            InternalClient caller, StatusResponse own) {
        List<CompletableFuture<StatusResponse>> responses = new ArrayList<>();
        for (Peer peer : own.status().map(MemberStatus::peers).orElse(List.of())) {
            if (peer.id().equals(self.name())) continue;
            if (peer.clientAddress().isEmpty()) {
                String why = "this node has not heard from it yet";
                var unknown = new StatusResponse(peer, Optional.empty(), why, 0);
                responses.add(CompletableFuture.completedFuture(unknown));
            } else {
                responses.add(queryStatus(peer, caller.status(peer)).toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(_ -> responses.stream().map(CompletableFuture::join).toList());
    }

    /** Awaits a member's status. Ignores a response from another member that took its address. */
    private static CompletionStage<StatusResponse> queryStatus(
            Peer peer, CompletionStage<MemberStatus> status) {
        long startNanos = System.nanoTime();
        return status.handle((said, failure) -> {
            long nanos = System.nanoTime() - startNanos;
            if (failure == null && said.id().equals(peer.id())) {
                return new StatusResponse(peer, Optional.of(said), "", nanos);
            }
            String why =
                    failure == null
                            ? said.id() + " answers at its address"
                            : String.valueOf(AccessRefusal.unwrap(failure).getMessage());
            return new StatusResponse(peer, Optional.empty(), why, nanos);
        });
    }

    private String json(StatusResponse own, List<StatusResponse> others) {
        var json =
                new JsonText()
                        .object()
                        .field("at", System.currentTimeMillis())
                        .field("node", self.name())
                        .field("cluster", "%016x".formatted(config.cluster().id()))
                        .field("version", version)
                        .field("roundWord", config.consensus().engine().roundWord())
                        .field("writes", allowsChanges());
        json.list("plainText");
        plainTextPorts.forEach(port -> json.element(port.word()));
        json.endList();
        load(json.object("load").object("reads"), metrics.calls().reads());
        load(json.object("writes"), metrics.calls().writes());
        load(json.object("syncs"), metrics.disk().syncs()).end();
        NodeStats now = nodeStats.get();
        new NodeStatsJson(self, json).write(now);
        json.list("members");
        String membership =
                own.status().stream()
                        .flatMap(member -> member.peers().stream())
                        .filter(peer -> peer.id().equals(self.name()))
                        .map(Peer::standing)
                        .findFirst()
                        .orElse("");
        write(json, own, membership, MemberLiveness.ALIVE);
        for (StatusResponse other : others) {
            Peer peer = other.peer();
            write(json, other, peer.standing(), now.liveness().on(new NodeId(peer.id())));
        }
        json.endList();
        events.write(json, "events");
        return json.end().toString();
    }

    private static JsonText load(JsonText json, LoadStats load) {
        return json.field("count", load.count())
                .field("answers", load.responses())
                .field("seconds", load.seconds())
                .end();
    }

    private void write(
            JsonText json, StatusResponse responses, String membership, MemberLiveness liveness) {
        json.object()
                .field("id", responses.peer().id())
                .field("address", responses.peer().clientAddress())
                .field("standing", membership)
                .field("liveness", NodeStatsJson.word(liveness))
                .field("connected", responses.peer().isConnected())
                .field("up", responses.status().isPresent());
        responses.status().ifPresent(status -> status.write(json));
        PeerMetrics.Lag lag = metrics.peers().lag(new NodeId(responses.peer().id()));
        json.field("lagSeconds", lag.seconds())
                .field("lagBytes", lag.bytes())
                .field("answerMillis", responses.nanos() / 1e6)
                .field("why", responses.why())
                .end();
    }

    @Override
    public CompletionStage<String> query(Optional<Visitor> visitor, Query question) {
        // A poll waits for members that hang, and must not keep people from reading keys meanwhile.
        Semaphore permits = question instanceof Query.Stats ? polls : queries;
        if (!permits.tryAcquire()) {
            String why = "too many requests to look at keys: try again in a moment";
            return CompletableFuture.failedStage(new IllegalStateException(why));
        }
        var keys = new InternalKeyReader(clientOf(visitor));
        var listings = new InternalListings(keys.client());
        CompletionStage<String> json =
                switch (question) {
                    case Query.Stats(int samplesMax) ->
                            new ClusterStats(keys.client(), self, directory.get())
                                    .collect(samplesMax);
                    case Query.Keyspaces(int countMax, ReadLevel level) ->
                            keys.keyspaces(countMax, level);
                    case Query.Keys(
                                    String keyspace,
                                    byte[] prefix,
                                    byte[] after,
                                    ReadLevel level) ->
                            keys.keys(keyspace, Bytes.wrap(prefix), Bytes.wrap(after), level);
                    case Query.Leases(String keyspace, ReadLevel level) ->
                            listings.leases(keyspace, level);
                    case Query.Locks(String keyspace, byte[] prefix, ReadLevel level) ->
                            listings.locks(keyspace, Bytes.wrap(prefix), level);
                    case Query.Users() -> listings.users();
                    case Query.Roles() -> listings.roles();
                    case Query.History(String keyspace, byte[] key, ReadLevel level) ->
                            keys.history(keyspace, Bytes.wrap(key), level);
                };
        return ConsoleAuthority.withDenials(json.whenComplete((_, _) -> permits.release()));
    }

    @Override
    public boolean allowsChanges() {
        return config.operation().allowsConsoleWrites();
    }

    @Override
    public CompletionStage<Outcome> change(Optional<Visitor> visitor, Change change) {
        var writes = new InternalKeyWriter(clientOf(visitor));
        CompletionStage<InternalKeyWriter.Outcome> made =
                switch (change) {
                    case Change.Put(String keyspace, byte[] key, byte[] value) ->
                            writes.put(keyspace, Bytes.wrap(key), Bytes.wrap(value));
                    case Change.Delete(String keyspace, byte[] key) ->
                            writes.delete(keyspace, Bytes.wrap(key));
                };
        return ConsoleAuthority.withDenials(made).thenApply(ClusterConsole::toOutcome);
    }

    private static Outcome toOutcome(InternalKeyWriter.Outcome outcome) {
        return switch (outcome) {
            case InternalKeyWriter.Outcome.Done(long revision) -> new Outcome.Done(revision);
            case InternalKeyWriter.Outcome.NotDone(String why) -> new Outcome.NotDone(why);
            case InternalKeyWriter.Outcome.Unknown(String why) -> new Outcome.Unknown(why);
        };
    }
}
