package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;

import java.util.ArrayList;
import java.util.List;

/** The replicas that the directory gives one node, beside that of group 1. */
public record Roster(Directory directory, NodeId node) {

    /** One replica, with the id that it has in its group. */
    public record Assignment(KeyspaceLocation location, NodeId id) {

        /** The number that names the replica's journal records and its files. */
        public GroupId log() {
            return location.group().logOf(id);
        }
    }

    /** The node's replicas, ascending by group. */
    public List<Assignment> replicas() {
        List<Assignment> all = new ArrayList<>();
        for (KeyspaceLocation location : directory.locations())
            location.replicaOn(node).ifPresent(id -> all.add(new Assignment(location, id)));
        return all;
    }

    /** Whether a log is newer than this roster. A node that has such a log has lost its roster. */
    public boolean isOlderThan(GroupId log) {
        int replica = log.value() - GroupId.REPLICA_LOGS_FROM;
        return replica > 0
                ? replica > directory.placement().lastReplica()
                : log.compareTo(directory.last()) > 0;
    }

    /** Whether a log may be deleted: its group has ended, or its replica was retired. */
    public boolean isRetired(GroupId log) {
        return !log.isFirst()
                && !isOlderThan(log)
                && replicas().stream().noneMatch(its -> its.log().equals(log));
    }
}
