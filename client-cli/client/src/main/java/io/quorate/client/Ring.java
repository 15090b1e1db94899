package io.quorate.client;

import java.util.List;

/**
 * The replicas of a quorum keyspace.
 *
 * @param r of reads that name none
 * @param w of writes that name none
 * @param replicas the members that get every write; fewer than the copies in too small a cluster
 * @param joining those of them that still fetch the keys
 * @param leaving removed members that still hand their keys over
 * @param conflicts how many keys have several values on the member that answered
 */
public record Ring(
        int copies,
        int r,
        int w,
        QuorumSettings.Conflict conflict,
        List<String> replicas,
        List<String> joining,
        List<String> leaving,
        long conflicts) {}
