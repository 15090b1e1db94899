package io.quorate.simulation.workload;

import io.quorate.client.Token;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Floors;
import io.quorate.client.core.Guarantee;
import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.GroupId;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.simulation.client.PendingCommands;
import io.quorate.simulation.client.PositionProbe;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;

import java.util.EnumSet;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One session that goes from group to group with one token. It writes to the keyspaces of homes,
 * and reads at any node. The rules of the Java client decide what a read demands. It must show what
 * the session has met in that group, and nothing met elsewhere may keep it waiting.
 */
public final class CrossGroupWorkload {

    private static final long PAUSE_MEAN_NANOS = 60_000_000;
    private static final long TIMEOUT_NANOS = 500_000_000;
    private static final Bytes KEY = Bytes.utf8("visits");

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SplittableRandom random;
    private final Map<GroupId, PendingCommands> clients = new TreeMap<>();
    private final Map<GroupId, Long> met = new TreeMap<>();
    private Floors floors = Floors.NONE;

    public CrossGroupWorkload(
            SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        random = groups.first().world().randomness().of("traveller");
    }

    public void scheduleNext() {
        healer.after(Randomness.exponential(random, PAUSE_MEAN_NANOS), this::visit);
    }

    private void visit() {
        floors = Token.parse(Token.of(floors).toString()).floors();
        SimulatedGroup group = groups.all().get(random.nextInt(groups.all().size()));
        if (group.id().isFirst() || random.nextInt(3) > 0) read(group);
        else write(group);
    }

    private PendingCommands client(SimulatedGroup group) {
        return clients.computeIfAbsent(
                group.id(), _ -> new PendingCommands(group.guest(cluster), group.world()));
    }

    private void write(SimulatedGroup group) {
        var put =
                new Command.Put(
                        group.keyspace(), KEY, Bytes.utf8("at " + group.world().nowNanos()));
        client(group)
                .send(
                        CallKind.WRITE,
                        put,
                        TIMEOUT_NANOS,
                        done -> {
                            floors =
                                    floors.afterWrite(meet(group, ((Outcome.Put) done).revision()));
                            scheduleNext();
                        },
                        _ -> scheduleNext());
    }

    private void read(SimulatedGroup group) {
        long demand = floors.demand(group.id().value(), EnumSet.allOf(Guarantee.class));
        InvariantViolation.require(
                demand <= met(group),
                "a session demands %d of %s, and has met %s",
                demand,
                group.id(),
                met);
        var probe =
                new PositionProbe(response ->
                        new ReplicaInput.ReadSession(
                                new Floor(group.world().history().gap().epoch(), demand),
                                TIMEOUT_NANOS,
                                response));
        client(group)
                .send(
                        CallKind.LOCAL_READ,
                        probe,
                        TIMEOUT_NANOS,
                        shown -> {
                            if (demand > 0 && met.size() > 1)
                                group.world().hit(Situation.SESSION_CROSSED_GROUPS);
                            floors = floors.afterRead(meet(group, shown.revision()));
                            scheduleNext();
                        },
                        _ -> scheduleNext());
    }

    private long met(SimulatedGroup group) {
        return met.getOrDefault(group.id(), 0L);
    }

    private Floors.Place meet(SimulatedGroup group, long revision) {
        InvariantViolation.require(
                revision >= met(group),
                "a session goes back to %d in %s, and has met %s",
                revision,
                group.id(),
                met);
        met.put(group.id(), revision);
        return new Floors.Place(1, 0, revision, group.id().value());
    }
}
