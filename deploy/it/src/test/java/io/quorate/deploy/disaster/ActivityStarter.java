package io.quorate.deploy.disaster;

import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.client.Ring;
import io.quorate.deploy.disaster.Disaster.Activity;
import io.quorate.deploy.disaster.Ledger.Write;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Begins what is under way when the first blow falls. */
final class ActivityStarter {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String COMMAND_TIMEOUT = "--timeout=2s";
    private static final int TRANSACTIONS = 12;
    private static final int IMPORTED_KEYS = 40;
    private static final CompletableFuture<?> ACCEPTED = CompletableFuture.completedFuture(null);

    private final Disaster disaster;
    private final Fleet fleet;
    private final Ledger ledger;
    private final Workload workload;
    private final Story story;

    ActivityStarter(Disaster disaster, Fleet fleet, Ledger ledger, Workload workload, Story story) {
        this.disaster = disaster;
        this.fleet = fleet;
        this.ledger = ledger;
        this.workload = workload;
        this.story = story;
    }

    /** The result completes when no client is working on the activity any more. */
    CompletableFuture<?> start() {
        story.add("under way: %s", disaster.activity());
        if (disaster.activity() != Activity.MOVE) story.met("activity", disaster.activity());
        return switch (disaster.activity()) {
            case MOVE -> move();
            case TRANSACTION ->
                    CompletableFuture.allOf(
                            Stream.generate(workload::transact)
                                    .limit(TRANSACTIONS)
                                    .toArray(CompletableFuture<?>[]::new));
            case BACKUP -> inBackground(() -> kvctl("backup", "save", fleet.backups().toString()));
            case MEMBER_CHANGE -> addMember();
            case IMPORT -> importKeys();
        };
    }

    /** Moves a replica of a placed group, or else of a ring, if some member is free to take it. */
    private CompletableFuture<?> move() {
        try (KvClient client = fleet.client(TIMEOUT)) {
            for (KeyspaceKind kind : disaster.keyspaces()) {
                if ((kind.isPlaced() && moveGroup(client, kind))
                        || (kind.isRing() && moveRing(client, kind))) {
                    story.met("activity", Activity.MOVE);
                    break;
                }
            }
        }
        return ACCEPTED;
    }

    private boolean moveGroup(KvClient client, KeyspaceKind kind) {
        Placement.Group group =
                client.placement().status().groups().stream()
                        .filter(it -> it.keyspace().startsWith(kind.keyspace()))
                        .findFirst()
                        .orElseThrow();
        Optional<String> to = voterOutside(group.replicas());
        String from =
                group.replicas().stream()
                        .filter(id -> id.startsWith("n"))
                        .findFirst()
                        .orElseThrow();
        return to.isPresent()
                && kvctl("group", "move", Integer.toString(group.number()), from, to.get());
    }

    private boolean moveRing(KvClient client, KeyspaceKind kind) {
        Ring ring = client.keyspaces().describe(kind.keyspace()).keyspace().ring().orElseThrow();
        List<String> replicas = new ArrayList<>(ring.replicas());
        Optional<String> to = voterOutside(replicas);
        if (to.isEmpty()) return false;
        replicas.set(0, to.get());
        return kvctl(
                "keyspace", "alter", kind.keyspace(), "--replicas=" + String.join(",", replicas));
    }

    private Optional<String> voterOutside(List<String> replicas) {
        return fleet.machines().stream()
                .limit(disaster.voters())
                .map(Machine::id)
                .filter(id -> !replicas.contains(id))
                .findFirst();
    }

    /** Returns once the leader has accepted the change, which then goes on by itself. */
    private CompletableFuture<?> addMember() {
        Machine added = new ClusterSetup(disaster, fleet).startJoining("extra", "east");
        List<String> add = List.of("member", "add", added.member());
        Polling.await(
                "a member is added",
                () ->
                        fleet.kvctl(add).exitCode() == 0
                                || fleet.kvctl(List.of("member", "list"))
                                        .text()
                                        .contains(added.id()));
        return ACCEPTED;
    }

    private CompletableFuture<?> importKeys() {
        KeyspaceKind kind =
                disaster.keyspaces().stream()
                        .filter(it -> it != KeyspaceKind.COUNTERS && it != KeyspaceKind.SETS)
                        .toList()
                        .getLast();
        List<Write> writes =
                Stream.generate(() -> ledger.begin(kind)).limit(IMPORTED_KEYS).toList();
        String lines = writes.stream().map(ActivityStarter::line).collect(Collectors.joining());
        String file = fleet.write("import.jsonl", lines).toString();
        return inBackground(() -> {
            if (kvctl("import", file, "--keyspace=" + kind.keyspace()))
                writes.forEach(ledger::acknowledged);
        });
    }

    private static String line(Write write) {
        return "{\"key\":\"%s\",\"value_base64\":\"%s\"}\n"
                .formatted(write.key, Base64.getEncoder().encodeToString(write.value.toArray()));
    }

    private boolean kvctl(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add(COMMAND_TIMEOUT);
        var result = fleet.kvctl(all);
        story.add(
                "kvctl %s: exit code %d %s",
                String.join(" ", all), result.exitCode(), result.err());
        return result.exitCode() == 0;
    }

    private static CompletableFuture<?> inBackground(Runnable work) {
        return CompletableFuture.runAsync(work, task -> Thread.ofPlatform().daemon().start(task));
    }
}
