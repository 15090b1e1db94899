package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingAlteration;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;

import java.util.Collection;
import java.util.Optional;

/**
 * Where one keyspace lives.
 *
 * @param group its number in the journal, in messages and in calls; never given twice
 * @param keyspace as it was created. Its group knows its current limits and size. That of a ring
 *     has its current limits
 */
public record KeyspaceLocation(GroupId group, Keyspace keyspace, Route route) {

    /** The same location in a restored cluster, which has other members. */
    KeyspaceLocation restored() {
        return switch (route) {
            case Route.InGroup old ->
                    new KeyspaceLocation(
                            group, keyspace, new Route.InGroup(old.engine(), Members.NONE));
            case Route.OnRing(Ring old) -> on(old.restored());
        };
    }

    /** The ring of a quorum keyspace; empty for another. */
    public Optional<Ring> ring() {
        return route instanceof Route.OnRing(Ring ring) ? Optional.of(ring) : Optional.empty();
    }

    KeyspaceLocation after(RingChange change, Collection<NodeId> voters, Zones zones) {
        return ring().map(old -> on(old.after(change, voters, zones))).orElse(this);
    }

    KeyspaceLocation altered(Keyspace withLimits, Optional<Ring.Target> target) {
        return ring().map(old -> target.map(its -> RingAlteration.begin(old, its)).orElse(old))
                .map(next -> new KeyspaceLocation(group, withLimits, new Route.OnRing(next)))
                .orElse(this);
    }

    private KeyspaceLocation on(Ring ring) {
        return new KeyspaceLocation(group, keyspace, new Route.OnRing(ring));
    }
}
