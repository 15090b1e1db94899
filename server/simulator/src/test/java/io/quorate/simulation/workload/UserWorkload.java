package io.quorate.simulation.workload;

import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.simulation.check.UserResponseCheck;
import io.quorate.simulation.client.PositionProbe;
import io.quorate.simulation.fault.FaultHealer;
import io.quorate.simulation.model.KeyspacesModel;
import io.quorate.simulation.model.RightsModel;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * An administrator who changes rights while the faults last, and users who write and watch in all
 * groups. No member judges their commands before the log, so apply alone has to. All other clients
 * are anonymous, who keeps its rights.
 */
public final class UserWorkload {

    private static final long CHANGE_MEAN_NANOS = 25_000_000;
    private static final long COMMAND_MEAN_NANOS = 10_000_000;
    private static final long WATCH_MEAN_NANOS = 100_000_000;

    private static final Caller ROOT = new Caller(1, 0);

    /** The users' keyspace in group 1. It is sometimes deleted, and made anew under its name. */
    private static final String KEYSPACE = "guarded";

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final FaultHealer healer;
    private final SimulatedGroup first;
    private final SplittableRandom random;
    private final UserCommands commands;

    public UserWorkload(SimulatedGroups groups, SimulatedCluster cluster, FaultHealer healer) {
        this.groups = groups;
        this.cluster = cluster;
        this.healer = healer;
        first = groups.first();
        random = first.world().randomness().of("users");
        commands = new UserCommands(random.split());
    }

    public void begin() {
        repeat(CHANGE_MEAN_NANOS, this::administer);
        repeat(COMMAND_MEAN_NANOS, this::use);
        repeat(WATCH_MEAN_NANOS, this::watch);
    }

    private void repeat(long meanNanos, Runnable step) {
        healer.after(
                Randomness.exponential(random, meanNanos),
                () -> {
                    step.run();
                    repeat(meanNanos, step);
                });
    }

    private RightsModel rights() {
        return first.world().history().state().users().now();
    }

    /** A user sometimes tries the same. */
    private void administer() {
        Optional<Integer> own = keyspace(first);
        List<Integer> keyspaces =
                groups.all().stream().flatMap(group -> keyspace(group).stream()).toList();
        Command command;
        if (own.isEmpty())
            command =
                    new Command.CreateKeyspace(
                            KEYSPACE, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        else if (random.nextInt(100) == 0) command = new Command.DeleteKeyspace(own.get());
        else command = new Command.ChangeAccounts(commands.change(rights(), keyspaces));
        Caller caller = random.nextInt(8) == 0 ? commands.caller(rights()) : ROOT;
        send(leader(first), first, UserCommands.by(caller, command));
    }

    private static Optional<Integer> keyspace(SimulatedGroup group) {
        if (!group.id().isFirst())
            return group.hasEnded() ? Optional.empty() : Optional.of(group.keyspace());
        StateModel state = group.world().history().state();
        return state.keyspaces().at(state.revision()).values().stream()
                .filter(space -> space.name().equals(KEYSPACE))
                .map(KeyspacesModel.Space::id)
                .findAny();
    }

    /**
     * Half of the commands follow a read in group 1, as after a refusal by a member that may lag.
     */
    private void use() {
        SimulatedGroup group = commands.any(groups.all());
        Optional<Integer> keyspace = keyspace(group);
        if (keyspace.isEmpty()) return;
        Command.By request =
                commands.request(group.world(), keyspace.get(), commands.caller(rights()));
        SimulatedHost host = leader(group);
        if (random.nextBoolean()) {
            send(host, group, request);
            return;
        }
        ReadCallback thenSend =
                PositionProbe.respond(
                        _ -> healer.after(0, () -> send(host, group, request)), _ -> {});
        host.ask(
                GroupId.FIRST,
                new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, thenSend));
    }

    /** Any node that believes that it leads. */
    private SimulatedHost leader(SimulatedGroup group) {
        return cluster.shuffled(random).stream()
                .filter(host -> group.world().invariants().isLeader(host.index()))
                .findFirst()
                .orElseGet(() -> cluster.anyHost(random));
    }

    private static void send(SimulatedHost host, SimulatedGroup group, Command.By request) {
        Optional<SimulatedReplica> ofFirst = host.replica(GroupId.FIRST);
        if (ofFirst.isEmpty()) return;
        group.world().event("asks", host.index(), request.caller().user(), request);
        var check =
                new UserResponseCheck(
                        group.world(), request, ofFirst.get().state().accounts().version());
        host.ask(group.id(), new ReplicaInput.Write(CommandCodec.encode(request), check));
    }

    private void watch() {
        SimulatedGroup group = commands.any(groups.all());
        keyspace(group)
                .ifPresent(keyspace ->
                        new UserWatch(
                                        group.world(),
                                        cluster.anyHost(random),
                                        commands.caller(rights()),
                                        commands.keys(keyspace),
                                        random.split())
                                .begin());
    }
}
