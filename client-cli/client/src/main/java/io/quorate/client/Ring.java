package io.quorate.client;

import java.util.List;
import java.util.Optional;

/**
 * The replicas of a quorum keyspace.
 *
 * @param r of reads that name none
 * @param w of writes that name none
 * @param replicas the members that get every write; fewer than the copies in too small a cluster
 * @param joining those of them that still fetch the keys
 * @param leaving former replicas that still transfer their keys
 * @param conflicts how many keys have several values on the member that answered
 * @param awaited while a replica joins or leaves: the holders that the member cannot reach. The
 *     ring waits for them
 * @param version grows with each change of the ring; 0 from an older release
 * @param target what an alteration is under way to. The numbers above are then those of its current
 *     step
 */
public record Ring(
        int copies,
        int r,
        int w,
        QuorumSettings.Conflict conflict,
        List<String> replicas,
        List<String> joining,
        List<String> leaving,
        long conflicts,
        List<String> awaited,
        long version,
        Optional<Target> target) {

    /** What an alteration leads to. */
    public record Target(int copies, int r, int w, List<String> replicas) {}

    /** A ring that is not being altered. */
    public Ring(
            int copies,
            int r,
            int w,
            QuorumSettings.Conflict conflict,
            List<String> replicas,
            List<String> joining,
            List<String> leaving,
            long conflicts,
            List<String> awaited) {
        this(
                copies,
                r,
                w,
                conflict,
                replicas,
                joining,
                leaving,
                conflicts,
                awaited,
                0,
                Optional.empty());
    }

    /** A ring that waits for nobody. */
    public Ring(
            int copies,
            int r,
            int w,
            QuorumSettings.Conflict conflict,
            List<String> replicas,
            List<String> joining,
            List<String> leaving,
            long conflicts) {
        this(copies, r, w, conflict, replicas, joining, leaving, conflicts, List.of());
    }
}
