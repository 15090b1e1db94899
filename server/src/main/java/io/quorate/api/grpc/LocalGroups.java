package io.quorate.api.grpc;

import io.quorate.api.ring.ServedRing;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.txn.TxnDriver;

import java.util.List;

/** What the services need to know about all groups of this node. Call on the event loop. */
public interface LocalGroups {

    /** The newest keyspace directory (the routing table) that this node has seen. */
    Directory directory();

    /** The members' zones, as far as this node knows them. */
    Zones zones();

    /** This node's problems, such as a full disk, as phrases to print after the node's name. */
    List<String> problems();

    /** The consensus groups that this node holds, ascending. */
    List<ServedGroup> groups();

    /** The driver of transactions across these groups. */
    TxnDriver txns();

    /** The driver of this node's replication to and from standby sites, and of their promotion. */
    StandbyDriver standby();

    KeyValueMachine firstState();

    /** The rings that this node holds, ascending. */
    List<ServedRing> rings();

    /** Whether this node's peer port takes plain text from other machines. */
    boolean takesPlainPeers();

    boolean canWrite();

    /** Whether every group has completed the last change of the cluster's members. */
    boolean haveSyncedMembers(Members cluster);
}
