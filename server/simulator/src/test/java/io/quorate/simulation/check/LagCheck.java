package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks that a promotion keeps every write that is older than the lag which a node has shown. */
public final class LagCheck {

    private static final long SAMPLE_NANOS = 5_000_000;

    /** That a majority of these replicas has a group's entries up to an index. */
    private record Claim(NodeId by, List<NodeId> site, GroupId group, long index) {}

    private final SimulatedGroups groups;
    private final World world;

    /** For each group, by the time: the last entry that any node had applied. */
    private final Map<GroupId, NavigableMap<Long, Long>> applied = new TreeMap<>();

    private final List<Claim> claims = new ArrayList<>();
    private boolean isOver;

    /** Begins to follow the groups. */
    public LagCheck(SimulatedGroups groups) {
        this.groups = groups;
        world = groups.first().world();
        sample();
    }

    private void sample() {
        for (SimulatedGroup group : groups.all())
            applied.computeIfAbsent(group.id(), _ -> new TreeMap<>(Map.of(Long.MIN_VALUE, 0L)))
                    .put(world.nowNanos(), group.world().history().applied());
        if (!isOver) world.scheduler().after(SAMPLE_NANOS, this::sample);
    }

    /** An operator looks at a node's status now. */
    public void shown(NodeId by, StandbyStatus status, Directory directory) {
        for (StandbyStatus.Site site : status.sites()) {
            List<NodeId> members = site.members().stream().map(StandbyStatus.Node::id).toList();
            for (StandbyStatus.Lag lag : site.lags()) {
                if (lag.millis().isEmpty() || !applied.containsKey(lag.group())) continue;
                // Its clock may be slow, and another node's too.
                double slowest = world.swarm().clocks().slowest();
                long asOfNanos =
                        world.nowNanos() - (long) (lag.millis().get() * 1e6 / slowest / slowest);
                claims.add(
                        new Claim(
                                by,
                                replicas(members, directory, lag.group()),
                                lag.group(),
                                applied.get(lag.group()).floorEntry(asOfNanos).getValue()));
            }
        }
    }

    private static List<NodeId> replicas(List<NodeId> site, Directory directory, GroupId group) {
        return directory
                .replicasOf(group)
                .map(set -> set.replicas().stream().filter(id -> site.contains(id.node())).toList())
                .orElse(site);
    }

    /** Judges what was shown of the site that a plan promotes. */
    public void verify(PromotionPlan plan) {
        isOver = true;
        for (Claim claim : claims) {
            PromotionPlan.Source source = plan.sources().get(claim.group);
            if (source == null
                    || 2
                                    * claim.site.stream()
                                            .filter(plan.membersOf(claim.group).ids()::contains)
                                            .count()
                            <= claim.site.size()) continue;
            InvariantViolation.require(
                    source.index() >= claim.index,
                    "the promotion keeps %s, and the lag has promised %s",
                    source,
                    claim);
            world.hit(Situation.LAG_CHECKED);
        }
    }
}
