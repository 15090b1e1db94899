package io.quorate.client;

import java.util.List;

/**
 * What the recovery of a keyspace does.
 *
 * @param givenUp the removed replicas that do not answer. The writes that only they have are lost
 * @param remaining the replicas that answer. The keyspace continues with the keys that they have
 * @param awaited the replicas that do not answer, and are still members. No other replica can join
 *     until they are back or removed
 * @param lostGroups the groups of a consensus keyspace that have lost all replicas, and begin again
 *     empty
 * @param incomplete whether every replica of a quorum keyspace has lost data. The keys that none of
 *     them has become absent
 */
public record RecoveryResult(
        Header header,
        List<String> givenUp,
        List<String> remaining,
        List<String> awaited,
        List<Integer> lostGroups,
        boolean incomplete)
        implements CallResult {

    /** The result for a quorum keyspace. */
    public RecoveryResult(
            Header header, List<String> givenUp, List<String> remaining, List<String> awaited) {
        this(header, givenUp, remaining, awaited, List.of(), false);
    }
}
