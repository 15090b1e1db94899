package io.quorate.client;

import java.util.List;

/**
 * What the recovery of a quorum keyspace does.
 *
 * @param givenUp the removed replicas that do not answer. The writes that only they have are lost
 * @param remaining the replicas that answer. The keyspace continues with the keys that they have
 * @param awaited the replicas that do not answer, and are still members. No other replica can join
 *     until they are back or removed
 */
public record RecoveryResult(
        Header header, List<String> givenUp, List<String> remaining, List<String> awaited)
        implements CallResult {}
