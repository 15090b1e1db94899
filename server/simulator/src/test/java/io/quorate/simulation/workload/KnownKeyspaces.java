package io.quorate.simulation.workload;

import io.quorate.core.command.Keyspace;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The keyspaces that the tenants of a run have heard of; some of them are gone. */
public final class KnownKeyspaces {

    /** So many of those that were made last are spoken of. */
    private static final int KNOWN_MAX = 5;

    private final CoverageCounts counts;
    private final List<Integer> known = new ArrayList<>();
    private final List<Integer> live = new ArrayList<>();
    private final Map<String, Integer> lastOfName = new TreeMap<>();

    public KnownKeyspaces(CoverageCounts counts) {
        this.counts = counts;
    }

    boolean isEmpty() {
        return known.isEmpty();
    }

    /** One that was made not long ago, and mostly is not known to be gone. */
    int any(SplittableRandom random) {
        boolean mayBeGone = live.isEmpty() || random.nextInt(4) == 0;
        List<Integer> some = mayBeGone ? known : live;
        return some.get(random.nextInt(some.size()));
    }

    /** Somebody is answered how one stands. */
    void know(Keyspace keyspace) {
        if (keyspace.stage() == Keyspace.Stage.DELETED) {
            counts.hit(Situation.KEYSPACE_DELETED);
            live.remove((Integer) keyspace.id());
        }
        if (known.contains(keyspace.id())) return;
        counts.hit(Situation.KEYSPACE_MADE);
        Integer before = lastOfName.put(keyspace.name(), keyspace.id());
        if (before != null) counts.hit(Situation.KEYSPACE_MADE_ANEW);
        known.add(keyspace.id());
        if (keyspace.stage() == Keyspace.Stage.LIVE) live.add(keyspace.id());
        if (known.size() > KNOWN_MAX) live.remove(known.removeFirst());
    }
}
