package io.quorate.client.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * What a session has read and written, which sets the lower bounds (floors) for its later reads.
 * Immutable. For each consensus group it keeps only two numbers, the highest revision read and the
 * highest written, so it stays small. Terry and others (1994, section 5.1) keep sets of writes
 * instead, or version vectors if the sets grow. For each quorum keyspace, this record does keep two
 * sets of writes: those read and those made.
 *
 * @param clusterId the cluster that the revisions belong to; 0 before the first response
 * @param epoch the number of restores, site promotions and recoveries from a lost majority in that
 *     cluster. The same revision in another epoch is a different change
 * @param groups the floors of each group, by its number
 * @param vectors unused, but preserved in tokens
 * @param rings the floors of each quorum keyspace, by the number of its ring
 */
public record Floors(
        long clusterId,
        long epoch,
        SortedMap<Integer, Floor> groups,
        SortedMap<String, SortedMap<String, Long>> vectors,
        SortedMap<Integer, RingFloor> rings) {

    /** The group that holds all keyspaces without a group of their own. */
    public static final int FIRST_GROUP = 1;

    /** The most quorum keyspaces that one session can track. */
    public static final int VECTORS_MAX = 16;

    /** For a new session, which has read and written nothing and so needs no minimum revision. */
    public static final Floors NONE = new Floors(0, 0, new TreeMap<>(), new TreeMap<>());

    /** In one group, the highest revisions that a session has read and written; 0 if none yet. */
    public record Floor(long read, long write) {

        static final Floor NONE = new Floor(0, 0);

        Floor join(Floor other) {
            return new Floor(Math.max(read, other.read), Math.max(write, other.write));
        }
    }

    /**
     * The origin of a response.
     *
     * @param clusterId the cluster of the member that answered
     * @param epoch a number that rises at each restore or disaster failover of the cluster
     * @param revision the revision that the write made or the read shows
     * @param group the consensus group that the revision belongs to
     */
    public record Place(long clusterId, long epoch, long revision, int group) {

        /** Shorthand for a response that came from group 1, which holds the default keyspace. */
        public Place(long clusterId, long epoch, long revision) {
            this(clusterId, epoch, revision, FIRST_GROUP);
        }
    }

    /**
     * The writes that a session has seen and made in one quorum keyspace, as two sets of write
     * numbers. Each set is a flat list of half-open ranges: start, end, start, end.
     */
    public record RingFloor(List<Long> read, List<Long> written) {

        /**
         * Sorts the ranges, and merges those that overlap or are adjacent.
         *
         * @throws IllegalArgumentException if a list has an odd length, so that a range has no end
         */
        public RingFloor {
            read = NumberRanges.union(read, List.of());
            written = NumberRanges.union(written, List.of());
        }

        RingFloor join(RingFloor other) {
            return new RingFloor(
                    NumberRanges.union(read, other.read),
                    NumberRanges.union(written, other.written));
        }
    }

    /** Creates the floors (minimum revisions for reads) of a session without quorum keyspaces. */
    public Floors(
            long clusterId,
            long epoch,
            SortedMap<Integer, Floor> groups,
            SortedMap<String, SortedMap<String, Long>> vectors) {
        this(clusterId, epoch, groups, vectors, Collections.emptySortedMap());
    }

    /** Copies the maps. */
    public Floors {
        rings = Collections.unmodifiableSortedMap(new TreeMap<>(rings));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        TreeMap<String, SortedMap<String, Long>> copies = new TreeMap<>();
        vectors.forEach((keyspace, counters) ->
                copies.put(keyspace, Collections.unmodifiableSortedMap(new TreeMap<>(counters))));
        if (copies.size() > VECTORS_MAX) {
            throw new IllegalArgumentException(
                    "a session spans at most " + VECTORS_MAX + " quorum keyspaces");
        }
        vectors = Collections.unmodifiableSortedMap(copies);
    }

    /** Whether nothing was read or written yet. */
    public boolean isNone() {
        return clusterId == 0 && groups.isEmpty() && vectors.isEmpty() && rings.isEmpty();
    }

    /** The session's floors (minimum revisions) after a read that saw the given revision. */
    public Floors afterRead(Place shown) {
        return after(shown, new Floor(shown.revision(), 0));
    }

    /** The session's floors (minimum revisions for reads), raised to include a write. */
    public Floors afterWrite(Place made) {
        return after(made, new Floor(0, made.revision()));
    }

    /**
     * Raises the session's minimum revisions (floors) after a response. A response from another
     * cluster or a later epoch starts a new session, because members would reject the old session's
     * token. A response from an earlier epoch is outdated, and changes nothing.
     */
    private Floors after(Place place, Floor floor) {
        if (place.epoch() < epoch) return this;
        boolean goesOn = clusterId == place.clusterId() && epoch == place.epoch();
        Floors kept = goesOn ? this : NONE;
        SortedMap<Integer, Floor> next = new TreeMap<>(kept.groups);
        next.merge(place.group(), floor, Floor::join);
        return new Floors(place.clusterId(), place.epoch(), next, kept.vectors, kept.rings);
    }

    /**
     * A copy without the minimum revisions (floors) of deleted groups and quorum keyspaces. A group
     * or keyspace counts as deleted if the request's session token lists it and the response's
     * token does not.
     *
     * @param sent the floors in the request's token
     * @param answered the floors in the response's token
     */
    public Floors withoutEnded(Floors sent, Floors answered) {
        if (answered.clusterId != clusterId || answered.epoch != epoch || sent.epoch != epoch)
            return this;
        if (answered.groups.keySet().containsAll(sent.groups.keySet())
                && answered.rings.keySet().containsAll(sent.rings.keySet())) return this;
        return new Floors(
                clusterId,
                epoch,
                without(groups, sent.groups, answered.groups),
                vectors,
                without(rings, sent.rings, answered.rings));
    }

    private static <V> SortedMap<Integer, V> without(
            SortedMap<Integer, V> own, Map<Integer, V> sent, Map<Integer, V> answered) {
        var kept = new TreeMap<>(own);
        kept.keySet().removeIf(number -> sent.containsKey(number) && !answered.containsKey(number));
        return kept;
    }

    /** The lowest revision at which a read of a group keeps these guarantees. */
    public long demand(int group, Set<Guarantee> guarantees) {
        Floor floor = groups.getOrDefault(group, Floor.NONE);
        long demand = 0;
        for (Guarantee guarantee : guarantees) {
            long its =
                    switch (guarantee) {
                        case READ_YOUR_WRITES -> floor.write();
                        case MONOTONIC_READS -> floor.read();
                        // These two guarantees set no minimum revision: every write goes through
                        // the log, and gets a revision above all that were ever returned.
                        case MONOTONIC_WRITES, WRITES_FOLLOW_READS -> 0;
                    };
            demand = Math.max(demand, its);
        }
        return demand;
    }

    /**
     * Merges two sessions' lower bounds for reads. The result covers all that either has seen.
     *
     * @throws IllegalArgumentException if they belong to different clusters, or a restore or
     *     failover lies between them, because no read could satisfy both
     */
    public Floors join(Floors other) {
        if (isNone()) return other;
        if (other.isNone()) return this;
        if (clusterId != other.clusterId) {
            throw new IllegalArgumentException(
                    String.format(
                            "one is of cluster %016x, the other of cluster %016x",
                            clusterId, other.clusterId));
        }
        if (epoch != other.epoch) {
            throw new IllegalArgumentException(
                    "one is of epoch "
                            + epoch
                            + ", the other of epoch "
                            + other.epoch
                            + ": the cluster's state was restored in between");
        }
        return new Floors(
                clusterId,
                epoch,
                joined(groups, other.groups, Floor::join),
                joined(vectors, other.vectors, (one, two) -> joined(one, two, Math::max)),
                joined(rings, other.rings, RingFloor::join));
    }

    private static <K, V> SortedMap<K, V> joined(
            Map<K, V> one, Map<K, V> two, BinaryOperator<V> join) {
        TreeMap<K, V> both = new TreeMap<>(one);
        two.forEach((key, value) -> both.merge(key, value, join));
        return both;
    }
}
