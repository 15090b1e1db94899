package io.quorate.client;

import java.util.List;
import java.util.Optional;

/**
 * The replicas and settings of a quorum keyspace.
 *
 * @param r the default read quorum
 * @param w the default write quorum
 * @param replicas the members that get every write; fewer than {@code copies} if the cluster is too
 *     small
 * @param joining the replicas that are still fetching the keys
 * @param leaving former replicas that are still transferring their keys
 * @param conflicts how many keys have several values on the member that answered
 * @param awaited the unreachable replicas that hold up a join or a leave, as the answering member
 *     sees it
 * @param version grows with each change of the replicas or settings; 0 from an older release
 * @param target the final settings of a change in progress; the other fields then show its current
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

    /** The settings and replicas that a ring will have when its alteration is complete. */
    public record Target(int copies, int r, int w, List<String> replicas) {}

    /** Creates a ring with no pending alteration: its target settings are empty. */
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

    /** Creates a ring whose {@code awaited} list of unreachable replicas is empty. */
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
