package io.quorate.simulation.fault;

import io.quorate.core.NodeId;
import io.quorate.replica.standby.PromotionRequest;
import io.quorate.simulation.check.PromotionCheck;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.Randomness;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Operators who ask the nodes of a site for its promotion, again and again and at the same time,
 * while these nodes crash and lose sight of each other.
 */
public final class PromotionOperator {

    private static final long FAULTS_NANOS = 3_000_000_000L;

    private final World world;
    private final SimulatedCluster cluster;
    private final String site;
    private final Optional<SortedSet<NodeId>> lost;
    private final List<SimulatedHost> nodes;
    private final PromotionCheck check;
    private final SplittableRandom random;
    private final long faultsEndNanos;
    private boolean allowsTorn;
    private boolean isForced;
    private boolean wasPrimary;

    /**
     * @param lost present if the operators recover the site without these members
     * @param nodes those of the site that are left
     */
    public PromotionOperator(
            World world,
            SimulatedCluster cluster,
            String site,
            Optional<SortedSet<NodeId>> lost,
            List<SimulatedHost> nodes,
            PromotionCheck check) {
        this.world = world;
        this.cluster = cluster;
        this.site = site;
        this.lost = lost;

        this.nodes = nodes;
        this.check = check;
        random = world.randomness().of("promotion operator");
        faultsEndNanos = world.nowNanos() + FAULTS_NANOS;
    }

    public void begin() {
        ask(Randomness.logarithmic(random, 20_000_000, 1_000_000_000));
        if (random.nextInt(4) > 0)
            strike(Randomness.logarithmic(random, 30_000_000, 1_000_000_000));
    }

    /** Whether an operator was told of torn transactions, and went on. */
    public boolean allowsTorn() {
        return allowsTorn;
    }

    /** Whether a node has found that its site needs no promotion. */
    public boolean wasPrimary() {
        return wasPrimary;
    }

    public boolean areFaultsOver() {
        return world.nowNanos() >= faultsEndNanos;
    }

    private SimulatedHost any() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void ask(long meanNanos) {
        if (check.plan().isPresent()) return;
        SimulatedHost host = any();
        var request =
                new PromotionRequest(
                        site,
                        lost.map(TreeSet::new),
                        allowsTorn,
                        isForced,
                        random.nextInt(8) == 0,
                        new Response(host));
        if (host.isUp()) host.process().orElseThrow().promote(request);
        world.scheduler().after(Randomness.exponential(random, meanNanos), () -> ask(meanNanos));
    }

    private void strike(long meanNanos) {
        if (areFaultsOver()) {
            nodes.forEach(SimulatedHost::heal);
            return;
        }
        SimulatedHost host = any();
        switch (random.nextInt(5)) {
            case 0 -> host.kill("killed in a promotion");
            case 1 -> host.losePower("power lost in a promotion");
            case 2 -> host.armCrash(random.nextInt(20));
            default -> cut(host.index(), any().index());
        }
        if (!host.isUp()) host.startLater();
        world.scheduler().after(Randomness.exponential(random, meanNanos), () -> strike(meanNanos));
    }

    private void cut(int from, int to) {
        if (from == to) return;
        cluster.network().cut(from, to, true);
        world.scheduler()
                .after(
                        Randomness.logarithmic(random, 20_000_000, 1_500_000_000),
                        () -> cluster.network().cut(from, to, false));
    }

    /**
     * An operator drops a name that the node does not know, and adds the lost ones that it waits
     * for.
     */
    private void correct(SortedSet<NodeId> named, String why) {
        named.removeIf(id -> why.equals(id + " is not a member"));
        if (!why.startsWith("a recovery needs")) return;
        for (String name : why.substring(why.lastIndexOf(": ") + 2).split(", ", -1)) {
            if (NodeId.isValid(name)
                    && nodes.stream().noneMatch(host -> host.id().name().equals(name)))
                named.add(new NodeId(name));
        }
    }

    private final class Response implements PromotionRequest.Callback {

        private final SimulatedHost asked;

        Response(SimulatedHost asked) {
            this.asked = asked;
        }

        @Override
        public void done(PromotionRequest.Result result) {
            if (result.wasChosen()) world.hit(Situation.PROMOTION_COMPLETED_BY_ANOTHER);
            asked.crashPoint();
        }

        @Override
        public void failed(String why, boolean hasFrozen) {
            world.event("not promoted", asked.index(), why.hashCode(), why);
            lost.ifPresent(named -> correct(named, why));
            wasPrimary |=
                    why.contains("primary site already")
                            || why.contains("every group has a leader")
                            || why.contains("no placed groups")
                            || why.contains("is in a standby site")
                            || why.contains("name the members");
            if (why.contains("--force")) {
                isForced = true;
                world.hit(Situation.PROMOTION_WAS_FORCED);
            }
            if (why.contains("another promotion")) world.hit(Situation.PROMOTION_MET_A_RIVAL);
            if (!why.contains("--allow-torn")) return;
            world.hit(Situation.PROMOTION_REFUSED_AS_TORN);
            allowsTorn = true;
        }
    }
}
