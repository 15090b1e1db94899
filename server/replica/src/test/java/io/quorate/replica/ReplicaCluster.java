package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.snapshot.SnapshotMessage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Replicas over journals and stores in memory, stepped by the test on one thread by virtual time:
 * each step is a millisecond, in which messages of the step before arrive, disks finish and turns
 * run.
 */
final class ReplicaCluster {

    /** Makes the engine that is under test. */
    interface Engines {
        Engine make(NodeId self, RecoveredState recovered);
    }

    private static final long STEP_NANOS = 1_000_000;
    private static final int STEPS_MAX = 60_000;

    private record InFlight(NodeId from, NodeId to, PeerMessage message) {}

    /** What becomes of a message. */
    enum Fate {
        IN_TIME,
        LATE,
        TWICE,
        LOST,
        /** One bit of its content is flipped. */
        DAMAGED
    }

    private final List<ReplicaMember> members = new ArrayList<>();
    private final List<InFlight> network = new ArrayList<>();
    private final List<InFlight> late = new ArrayList<>();
    private final Set<NodeId> absent = new TreeSet<>();
    private Function<PeerMessage, Fate> fates = _ -> Fate.IN_TIME;
    private long nowNanos;

    ReplicaCluster(int size, ReplicaLimits limits, Engines engines) {
        this(size, _ -> limits, engines);
    }

    /** Members need not have the same limits. */
    ReplicaCluster(int size, Function<NodeId, ReplicaLimits> limits, Engines engines) {
        this(GroupId.FIRST, size, limits, engines);
    }

    ReplicaCluster(
            GroupId group, int size, Function<NodeId, ReplicaLimits> limits, Engines engines) {
        var ids = new TreeSet<NodeId>();
        for (int i = 1; i <= size; i++) ids.add(new NodeId("n" + i));
        Members first = Members.withoutAddresses(ids, List.of());
        for (NodeId id : ids) {
            members.add(
                    new ReplicaMember(
                            id,
                            group,
                            limits.apply(id),
                            recovered -> engines.make(id, recovered),
                            first,
                            outbox(id)));
        }
    }

    private Outbox outbox(NodeId from) {
        return new Outbox() {
            @Override
            public void send(GroupId group, NodeId to, PeerMessage message) {
                var inFlight = new InFlight(from, to, message);
                switch (fates.apply(message)) {
                    case IN_TIME -> network.add(inFlight);
                    case LATE -> late.add(inFlight);
                    case LOST -> {}
                    case TWICE -> {
                        network.add(inFlight);
                        network.add(inFlight);
                    }
                    case DAMAGED -> network.add(new InFlight(from, to, corrupted(message)));
                }
            }

            @Override
            public void flush() {}
        };
    }

    private static PeerMessage corrupted(PeerMessage message) {
        if (!(message instanceof SnapshotMessage.Chunk chunk)) return message;
        byte[] content = chunk.content().toArray();
        content[content.length / 2] ^= 4;
        return new SnapshotMessage.Chunk(
                chunk.snapshot(), chunk.file(), chunk.offset(), chunk.crc(), Bytes.wrap(content));
    }

    /** From now on this function decides what happens to each message. */
    void disturb(Function<PeerMessage, Fate> ofMessages) {
        fates = ofMessages;
    }

    List<ReplicaMember> members() {
        return members;
    }

    /** Names a node that may become a member, and never starts. Messages to it are lost. */
    NodeId absentNode(String name) {
        var id = new NodeId(name);
        absent.add(id);
        return id;
    }

    /** One millisecond. */
    void step() {
        nowNanos += STEP_NANOS;
        List<InFlight> arriving = List.copyOf(network);
        network.clear();
        network.addAll(late);
        late.clear();
        for (InFlight inFlight : arriving) {
            if (absent.contains(inFlight.to())) continue;
            member(inFlight.to())
                    .post(new ReplicaInput.FromPeer(inFlight.from(), inFlight.message()));
        }
        for (ReplicaMember member : members) member.step(nowNanos);
    }

    /** Steps until a condition holds; a cluster that does not get there in a minute is stuck. */
    void runUntil(String what, BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            if (steps == STEPS_MAX) throw new AssertionError("never: " + what);
            step();
        }
    }

    /** Time passes, and no member runs. */
    void pause(int milliseconds) {
        nowNanos += milliseconds * STEP_NANOS;
    }

    void setTimeoutSlack(int milliseconds) {
        members.forEach(member -> member.setTimeoutSlack(nowNanos, milliseconds * STEP_NANOS));
    }

    void run(int milliseconds) {
        for (int i = 0; i < milliseconds; i++) step();
    }

    /** The one that leads, once it knows that it does. */
    ReplicaMember leader() {
        runUntil("a leader", () -> findLeader().isPresent());
        return findLeader().orElseThrow();
    }

    private Optional<ReplicaMember> findLeader() {
        return members.stream()
                .filter(ReplicaMember::isUp)
                .filter(member -> member.status().engine().role() == EngineStatus.Role.LEADER)
                .findFirst();
    }

    /** All members meet, and agree on the newest version. */
    void upgradeVersion() {
        for (ReplicaMember member : members) {
            for (ReplicaMember other : members)
                member.post(new ReplicaInput.PeerConnected(other.id(), 1, ClusterVersion.NEWEST));
        }
        runUntil(
                "the version",
                () ->
                        members.stream()
                                .allMatch(member ->
                                        member.clusterVersion() == ClusterVersion.NEWEST));
    }

    /** Submits a write to a member and returns the record of its result. */
    RecordedWrite put(ReplicaMember member, String key, String value) {
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8(key), Bytes.utf8(value));
        var record = new RecordedWrite();
        member.post(new ReplicaInput.Write(CommandCodec.encode(put), record));
        return record;
    }

    /** Submits a command to the leader, and steps until it answers. */
    RecordedWrite write(Command command) {
        var write = new RecordedWrite();
        leader().post(new ReplicaInput.Write(CommandCodec.encode(command), write));
        runUntil("an answer to " + command, write::isComplete);
        return write;
    }

    /** Asks a member to change the membership, and steps until it answers. */
    RecordedChange change(ReplicaMember member, MembershipChange change) {
        var answer = new RecordedChange();
        member.post(new ReplicaInput.Change(change, answer));
        runUntil("an answer to " + change, answer::isComplete);
        return answer;
    }

    /** Writes through whoever leads until it is done. */
    void putUntilDone(String key, String value) {
        RecordedWrite written = put(leader(), key, value);
        runUntil("an answer to " + key, written::isComplete);
        if (!written.isDone()) putUntilDone(key, value);
    }

    /** Steps until every member that is up has applied as much as the one that has most. */
    void settle() {
        runUntil(
                "equal states",
                () ->
                        members.stream()
                                        .filter(ReplicaMember::isUp)
                                        .map(member -> member.status().appliedIndex())
                                        .distinct()
                                        .count()
                                == 1);
    }

    private ReplicaMember member(NodeId id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst().orElseThrow();
    }
}
