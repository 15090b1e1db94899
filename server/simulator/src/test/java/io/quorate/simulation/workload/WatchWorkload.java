package io.quorate.simulation.workload;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Keyspace;
import io.quorate.simulation.SwarmConfig;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.SimulatedClient;
import io.quorate.simulation.client.SimulatedWatcher;
import io.quorate.simulation.world.World;
import io.quorate.verify.Verdict;
import io.quorate.verify.watch.WatchCheck;
import io.quorate.verify.watch.Watched;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The watchers of a run. Some start at the beginning, and some later. */
public final class WatchWorkload {

    private static final int WATCHERS_MAX = 4;
    private static final int TENANTS_MAX = 4;
    private static final long LATEST_NANOS = 5_000_000_000L;

    private final World world;
    private final ResponseCheck responseCheck;
    private final List<SimulatedWatcher> watchers = new ArrayList<>();
    private int ofTenants;
    private boolean isStopped;

    public WatchWorkload(World world, ResponseCheck responseCheck) {
        this.world = world;
        this.responseCheck = responseCheck;
    }

    /** Has watchers come, each at one of the clients. */
    public void begin(List<SimulatedClient> clients) {
        SplittableRandom random = world.randomness().of("watchers");
        int count = random.nextInt(WATCHERS_MAX + 1);
        for (int i = 0; i < count; i++) {
            SimulatedClient client = clients.get(random.nextInt(clients.size()));
            world.scheduler().after(random.nextLong(LATEST_NANOS), () -> begin(client));
        }
    }

    private void begin(SimulatedClient client) {
        if (isStopped) return;
        var watcher =
                new SimulatedWatcher(
                        client, world, watchers.size(), responseCheck.highestAnswered());
        add(watcher);
    }

    /** A watcher of the old cluster comes back. It has seen all up to a revision. */
    void comesBack(SimulatedClient client, long revision) {
        var watcher = new SimulatedWatcher(client, world, watchers.size(), 0);
        watcher.hasSeen(revision);
        add(watcher);
    }

    private void add(SimulatedWatcher watcher) {
        watchers.add(watcher);
        watcher.begin();
    }

    /**
     * Somebody watches a keyspace of a tenant, unless many do already, or disks may be lost that it
     * was on.
     *
     * @param keys that there may be in it
     */
    void watch(SimulatedClient client, Keyspace keyspace, int keys) {
        boolean isEnough = ofTenants >= TENANTS_MAX || isStopped;
        if (isEnough || world.swarm().diskLosses() == SwarmConfig.DiskLosses.UNBOUNDED) return;
        ofTenants++;
        add(new SimulatedWatcher(client, world, watchers.size(), keyspace, keys));
    }

    /** They stay where they are; none comes any more. */
    public void stop() {
        isStopped = true;
        watchers.forEach(SimulatedWatcher::stop);
    }

    /** Whether all were shown everything up to a revision. */
    public boolean areThrough(long revision) {
        return watchers.stream().allMatch(watcher -> watcher.isThrough(revision));
    }

    /** What they were shown is what was made. */
    public void verify() {
        watchers.stream().map(SimulatedWatcher::keyspace).distinct().forEach(this::verify);
    }

    private void verify(int keyspace) {
        List<Watched> watched =
                watchers.stream()
                        .filter(watcher -> watcher.keyspace() == keyspace)
                        .flatMap(watcher -> watcher.all().stream())
                        .toList();
        Verdict verdict = WatchCheck.check(world.history().state().changes(keyspace), watched);
        InvariantViolation.require(
                verdict instanceof Verdict.Holds,
                "watchers of keyspace %d were not shown what was made: %s",
                keyspace,
                verdict);
    }
}
