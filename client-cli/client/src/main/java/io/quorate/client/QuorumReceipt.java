package io.quorate.client;

import java.util.List;

/**
 * What the replicas of a quorum keyspace did for a call.
 *
 * @param replicas the replicas that answered the read, or have the write on disk
 * @param hints the members that store the write as a hinted handoff for a replica
 * @param context the causal context for the key's next write; none for a range read
 * @param writes human-readable write ids. A write reports its own id, and a get reports the id of
 *     each value
 * @param values how many values the key has, as seen by the get or by the replica that took the
 *     write
 */
public record QuorumReceipt(
        List<String> replicas,
        List<String> hints,
        KeyContext context,
        List<String> writes,
        int values,
        List<Repair> repairs) {

    /**
     * A read repair: a replica answered with stale data, and was sent what it missed.
     *
     * @param lacked the writes that it had not seen
     * @param outdated the replaced or deleted values that it still had
     */
    public record Repair(String replica, Bytes key, List<String> lacked, List<String> outdated) {}
}
