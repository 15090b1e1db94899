package io.quorate.boot;

import io.quorate.adapter.file.StateThread;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.node.StartupGate.Progress;

/**
 * The replica of a consensus group or ring, with its store and services on this node. It is opened
 * and closed outside the event loop.
 */
abstract sealed class HostedReplica permits HostedGroup, HostedRing {

    final NodeContext node;
    final GroupId id;

    /** The number that names this replica's journal records and files. */
    final GroupId log;

    final StateThread states;
    final RocksStores stores;
    final StateThreadSnapshots snapshots;

    HostedReplica(NodeContext node, GroupId id, GroupId log, GroupStorage<?> storage) {
        this.node = node;
        this.id = id;
        this.log = log;
        this.stores = storage.stores();
        this.states =
                new StateThread(
                        storage.directories(), input -> node.loop().post(log, input), node.fatal());
        this.snapshots = new StateThreadSnapshots(states.work());
    }

    /** Starts taking part in the group and serving clients. Call only on the event loop. */
    abstract void register();

    /** Stops serving, because the group was deleted or has moved. Call only on the event loop. */
    abstract void unregister();

    /** Whether this group or ring has adopted the cluster's latest membership. Event loop only. */
    abstract boolean hasSyncedMembers(Members cluster);

    /** How far the replica has caught up since this node started. Call only on the loop. */
    abstract Progress progress();

    /** Whether this node can serve reads or writes of the keyspace. Call only on the event loop. */
    abstract boolean canServe();
}
