package io.quorate.simulation.world;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Proposal;

import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Which release each host runs, as far as its peers can tell: in half of the runs the cluster is
 * upgraded while it works, host by host. So a run goes through both forms of what a {@link
 * ClusterVersion} changes.
 */
public final class RollingUpgrade {

    private static final long UPGRADED_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The command that ends an upgrade. */
    public static final Bytes RAISE =
            CommandCodec.encode(new Command.RaiseVersion(ClusterVersion.NEWEST));

    private RollingUpgrade() {}

    /** The highest version that a host understands now. */
    public static int understoodBy(int host, World world) {
        boolean isRestored = world.history().gap().epoch() > 0;
        if (isRestored
                || world.swarm().hasGroups()
                || world.swarm().hasSites()
                || world.randomness().of("upgrade").nextBoolean()) return ClusterVersion.NEWEST;
        SplittableRandom random = world.randomness().of("upgrade", host);
        return world.nowNanos() < random.nextLong(UPGRADED_NANOS_MAX)
                ? ClusterVersion.FIRST
                : ClusterVersion.NEWEST;
    }

    /**
     * While a member runs the old release, a leader must neither raise the version nor write what
     * came with a later one. Only first members count here, because the operator may add an old
     * node just when the version rises.
     */
    public static void proposes(EngineView node, Input.Propose propose, World world) {
        if (!node.leads()) return;
        var versions = new TreeSet<Integer>();
        for (int host = 0; host < world.swarm().size(); host++) {
            if (node.members().find(SimulatedCluster.id(host)).isPresent())
                versions.add(understoodBy(host, world));
        }
        if (!versions.contains(ClusterVersion.FIRST)) return;
        if (versions.size() > 1) world.hit(Situation.PROPOSED_AMONG_MIXED_RELEASES);
        for (Proposal proposal : propose.proposals()) {
            InvariantViolation.require(
                    !proposal.command().equals(RAISE),
                    "a leader raises the version, and a member runs the old release");
            InvariantViolation.require(
                    !isOfALaterVersion(proposal.command()),
                    "a leader writes a new kind of entry, and a member runs the old release");
        }
    }

    private static boolean isOfALaterVersion(Bytes command) {
        return CommandCodec.hasNewerRules(command)
                ? CommandCodec.byRulesOf(ClusterVersion.NEWEST, command).equals(command)
                : CommandCodec.decode(command) instanceof Command.ExpireLeases;
    }
}
