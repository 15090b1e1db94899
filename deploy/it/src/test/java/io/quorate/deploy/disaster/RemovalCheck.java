package io.quorate.deploy.disaster;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumOptions;
import io.quorate.deploy.disaster.Violation.Rule;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Brings back a machine that was called gone. If its node was removed meanwhile, it must learn that
 * from the members that it knows. Then it must acknowledge no write, even after a restart without a
 * network.
 */
final class RemovalCheck {

    private static final Duration MEETING_DEADLINE = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Long enough for a replica that needs no other one to elect itself, and to acknowledge. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMillis(700);

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern KNOWS_REMOVAL =
            Pattern.compile("was removed|promoted without it|sole survivor");

    private final Disaster disaster;
    private final Fleet fleet;
    private final Story story;

    RemovalCheck(Disaster disaster, Fleet fleet, Story story) {
        this.disaster = disaster;
        this.fleet = fleet;
        this.story = story;
    }

    void bringBack(Machine machine) {
        boolean canMeet = canMeetAWitness(machine);
        story.add("%s returns%s", machine, canMeet ? ", and was removed" : "");
        story.met("return", fleet.isRemoved(machine.id()) ? "after its removal" : "as a member");
        machine.isGone = false;
        machine.hasReturned = true;
        machine.start(List.of());
        machine.awaitStart();
        if (!canMeet) return;
        if (!Polling.within(
                MEETING_DEADLINE, PAUSE, () -> !machine.runs() || knowsRemovalOrNobody(machine)))
            throw new Violation(
                    Rule.REMOVED_NODE_SERVES, machine + " does not learn of its removal");
        if (!machine.runs()) return;
        requireNoWrites(machine, "after it has met a member");
        Machine.kill(List.of(machine));
        setCutOff(machine, true);
        machine.start(List.of());
        machine.awaitStart();
        requireNoWrites(machine, "after a restart");
        setCutOff(machine, false);
    }

    /** A witness is a member that knows of the removal, and that the node has always known. */
    private boolean canMeetAWitness(Machine machine) {
        if (machine.isCutOff || machine.isWiped || !machine.isUndamaged(Machine.FIRST_STORE))
            return false;
        try (KvClient client = fleet.client(STATUS_TIMEOUT)) {
            return fleet.present().stream()
                    .filter(it -> it.isFounder() || it.site().equals("west"))
                    .filter(it -> it.runs() && !it.isCutOff)
                    .anyMatch(it -> Fleet.removalsKnownTo(it, client).contains(machine.id()));
        }
    }

    /** A node that was lost just after it joined has stored no member, and so can meet none. */
    private boolean knowsRemovalOrNobody(Machine machine) {
        String address = machine.node.clientAddress();
        try (KvClient client = fleet.client(List.of(address), STATUS_TIMEOUT)) {
            return client.statusAsync(address)
                    .thenApply(status ->
                            status.members().isEmpty()
                                    || KNOWS_REMOVAL.matcher(status.problems().toString()).find())
                    .exceptionally(_ -> false)
                    .join();
        }
    }

    private void setCutOff(Machine machine, boolean isCutOff) {
        machine.isCutOff = isCutOff;
        fleet.applyCuts();
    }

    /**
     * A member may take the write for it. A ring is asked with W = 1, which needs no other node.
     */
    private void requireNoWrites(Machine machine, String when) {
        try (KvClient client = fleet.client(List.of(machine.node.clientAddress()), WRITE_TIMEOUT)) {
            List<CompletableFuture<Header>> writes = new ArrayList<>();
            for (KeyspaceKind kind : disaster.keyspaces()) {
                KvClient keyspace = client.keyspace(kind.keyspace());
                if (kind.isRing())
                    keyspace = keyspace.with(keyspace.options().withQuorum(QuorumOptions.of(1, 1)));
                Bytes probe = Bytes.utf8("probe");
                writes.add(Workload.put(keyspace, kind, probe, probe));
            }
            for (int i = 0; i < writes.size(); i++) {
                String node = writes.get(i).thenApply(Header::node).exceptionally(_ -> "").join();
                if (!node.equals(machine.id())) continue;
                throw new Violation(
                        Rule.REMOVED_NODE_SERVES,
                        "%s has acknowledged a write to '%s' %s"
                                .formatted(machine, disaster.keyspaces().get(i).keyspace(), when));
            }
        }
    }
}
