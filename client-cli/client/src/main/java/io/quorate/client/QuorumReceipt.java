package io.quorate.client;

import java.util.List;

/**
 * What the replicas of a quorum keyspace did for a call.
 *
 * @param replicas those that answered the read, or have the write on their disks
 * @param hints other members that keep the write for a replica
 * @param context for the next write of the key; none for a range
 * @param writes for people: the name of this write, or of the write of each value of a get
 * @param values how many values the key has: in a get, or at the replica that took a write
 */
public record QuorumReceipt(
        List<String> replicas,
        List<String> hints,
        KeyContext context,
        List<String> writes,
        int values,
        List<Repair> repairs) {

    /**
     * A replica answered a read with less than the others, and was sent the rest.
     *
     * @param lacked the writes that it had not seen
     * @param outdated the replaced or deleted values that it still had
     */
    public record Repair(String replica, Bytes key, List<String> lacked, List<String> outdated) {}
}
