package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;

import java.util.List;
import java.util.Map;

/** A node that records the directory versions that it should follow, and opens nothing. */
record RecordingHost(List<Long> followed, Map<NodeId, String> announcedZones)
        implements GroupReconciler.Host {

    @Override
    public void follow(Directory directory, long epoch) {
        followed.add(directory.version());
    }
}
