package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Input;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Exchanges health reports among a group's members, so that only a healthy member becomes leader. A
 * member repeats its report while it has a problem, and a silent member counts as healthy. So a
 * healthy group sends nothing, and a member of an older release can still lead.
 */
final class HealthReports implements Timed {

    private static final long REPEAT_NANOS = 500_000_000;

    /** How long a health report stays valid: long enough to survive a few lost repeats. */
    private static final long VALID_NANOS = 4 * REPEAT_NANOS;

    /**
     * How long an unhealthy member refrains from campaigning. The time is limited, because it may
     * be the only member with the whole log, and an unhealthy leader still serves reads.
     */
    private static final long ABSTAIN_NANOS = 2_000_000_000L;

    private record Received(ReplicaHealth health, long untilNanos) {}

    private final NodeId self;
    private final EngineView engineView;
    private final BiConsumer<NodeId, ReplicaHealth.Report> send;
    private final SortedMap<NodeId, Received> reported = new TreeMap<>();

    /** The connected peers whose release understands health reports. */
    private final SortedSet<NodeId> readers = new TreeSet<>();

    private final SortedSet<NodeId> disconnected = new TreeSet<>();
    private SortedSet<NodeId> unhealthy = new TreeSet<>();
    private ReplicaHealth own = ReplicaHealth.FIT;
    private OptionalLong abstainsUntilNanos = OptionalLong.empty();
    private long repeatNanos;

    HealthReports(
            NodeId self, EngineView engineView, BiConsumer<NodeId, ReplicaHealth.Report> send) {
        this.self = self;
        this.engineView = engineView;
        this.send = send;
    }

    void connected(ReplicaInput.PeerConnected peer) {
        if (peer.node().equals(self)) return;
        reported.remove(peer.node());
        disconnected.remove(peer.node());
        readers.remove(peer.node());
        if (peer.clusterVersion() < ClusterVersion.WITH_REPAIRS) return;
        readers.add(peer.node());
        if (own != ReplicaHealth.FIT) report(peer.node());
    }

    void disconnected(NodeId peer) {
        readers.remove(peer);
        if (engineView.members().find(peer).isPresent()) disconnected.add(peer);
    }

    void receive(long nowNanos, NodeId from, ReplicaHealth health) {
        if (health == ReplicaHealth.FIT) reported.remove(from);
        else reported.put(from, new Received(health, nowNanos + VALID_NANOS));
    }

    ReplicaHealth own() {
        return own;
    }

    ReplicaHealth of(NodeId member) {
        if (member.equals(self)) return own;
        Received last = reported.get(member);
        return last == null ? ReplicaHealth.FIT : last.health();
    }

    /** Whether a peer reports that replicas diverged. This node may lag too far to detect that. */
    boolean isDivergenceReported() {
        return reported.values().stream().anyMatch(it -> it.health() == ReplicaHealth.DIVIDED);
    }

    /** Whether another voter may be up, and healthy enough to lead. */
    boolean hasHealthyPeer() {
        return !healthyPeers().allMatch(disconnected::contains);
    }

    /**
     * Whether an operator may transfer leadership to a member. Normally the member must be healthy.
     * But if no healthy voter is connected, a leader with a full disk may hand over to another
     * member with a full disk, which may still have room to compact.
     */
    boolean mayTakeOver(NodeId member) {
        boolean bothAreFull = own == ReplicaHealth.DISK_FULL && of(member) == own;
        return of(member).mayLead() || (bothAreFull && healthyPeers().noneMatch(readers::contains));
    }

    /** Whether a member is a voter that is healthy, and is not known to be down. */
    boolean isHealthyPeer(NodeId member) {
        return !disconnected.contains(member) && healthyPeers().anyMatch(member::equals);
    }

    private Stream<NodeId> healthyPeers() {
        return engineView.members().voters().stream()
                .filter(voter -> !voter.equals(self) && of(voter).mayLead());
    }

    /**
     * Updates this member's health, and returns the unhealthy members if they have changed. {@code
     * mustNotLead} says that it would be unsafe for this member to campaign.
     */
    Optional<Input.Unhealthy> update(long nowNanos, ReplicaHealth health, boolean mustNotLead) {
        if (health != own) {
            own = health;
            reportToAll(nowNanos);
        }
        if (own.mayLead() || engineView.leader().isPresent()) {
            abstainsUntilNanos = OptionalLong.empty();
        } else if (abstainsUntilNanos.isEmpty()) {
            abstainsUntilNanos = OptionalLong.of(nowNanos + ABSTAIN_NANOS);
        }
        if (own.mayLead() && !mustNotLead && reported.isEmpty() && unhealthy.isEmpty())
            return Optional.empty();
        var now = new TreeSet<>(reported.keySet());
        now.removeIf(peer -> of(peer).mayLead());
        if (mustNotLead || abstains(nowNanos)) now.add(self);
        if (now.equals(unhealthy)) return Optional.empty();
        unhealthy = now;
        return Optional.of(new Input.Unhealthy(now));
    }

    private boolean abstains(long nowNanos) {
        if (own.mayLead() || !hasHealthyPeer()) return false;
        return abstainsUntilNanos.isEmpty() || nowNanos - abstainsUntilNanos.getAsLong() < 0;
    }

    private void reportToAll(long nowNanos) {
        repeatNanos = Alarm.nextMultiple(nowNanos, REPEAT_NANOS);
        readers.forEach(this::report);
    }

    private void report(NodeId to) {
        send.accept(to, new ReplicaHealth.Report(own));
    }

    @Override
    public void tick(long nowNanos) {
        reported.values().removeIf(last -> nowNanos - last.untilNanos() >= 0);
        if (own != ReplicaHealth.FIT && nowNanos - repeatNanos >= 0) reportToAll(nowNanos);
    }

    @Override
    public void arm(Alarm alarm) {
        if (own != ReplicaHealth.FIT) alarm.at(repeatNanos);
        abstainsUntilNanos.ifPresent(alarm::ifAhead);
        for (Received last : reported.values()) alarm.at(last.untilNanos());
    }
}
