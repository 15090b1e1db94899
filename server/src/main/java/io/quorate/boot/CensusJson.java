package io.quorate.boot;

import io.quorate.adapter.http.JsonText;
import io.quorate.adapter.metrics.Census;
import io.quorate.adapter.metrics.GroupReading;
import io.quorate.adapter.metrics.RingReading;
import io.quorate.core.NodeId;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.dynamo.RingStatus.Count;
import io.quorate.core.engine.EngineStatus;

import java.util.Locale;

/** Writes a node's groups and quorum keyspaces for the console. */
record CensusJson(NodeId self, JsonText json) {

    void write(Census census) {
        json.object("groups")
                .field("held", census.groups().size())
                .field("led", census.count(GroupReading::leads))
                .field("leaderless", census.count(group -> !group.hasLeader()))
                .field("storeBytes", census.sum(GroupReading::storeBytes))
                .field("revisions", census.sum(group -> group.replica().revision()))
                .list("standingOut");
        census.standingOut().forEach(this::group);
        json.endList().end().list("rings");
        census.rings().forEach(this::ring);
        json.endList();
    }

    private void group(GroupReading group) {
        EngineStatus engine = group.replica().engine();
        json.object()
                .field("number", group.id().value())
                .field("keyspace", group.keyspace())
                .field("health", word(group.health()))
                .field("leader", engine.leader().map(NodeId::name).orElse(""))
                .field("term", engine.round())
                .field("revision", group.replica().revision())
                .field("lag", group.lagEntries())
                .field("storeBytes", group.storeBytes())
                .end();
    }

    private void ring(RingReading ring) {
        RingStatus status = ring.status();
        RingSettings settings = status.ring().settings();
        json.object()
                .field("number", ring.id().value())
                .field("keyspace", ring.keyspace())
                .field("copies", settings.copies())
                .field("r", settings.r())
                .field("w", settings.w())
                .field("conflict", word(settings.conflict()))
                .field("here", status.condition() != Condition.OUTSIDE)
                .field("keys", status.keys())
                .field("siblings", status.conflicts())
                .field("hints", status.hints())
                .field("readRepairs", (long) status.counts().get(Count.READ_REPAIRS))
                .field("pulled", (long) status.counts().get(Count.ROWS_PULLED))
                .list("replicas");
        status.ring().holders().stream().sorted().forEach(holder -> replica(holder, status));
        json.endList().end();
    }

    /** Leaves out what this node does not know. */
    private void replica(NodeId holder, RingStatus status) {
        json.object().field("id", holder.name());
        if (holder.equals(self)) json.field("condition", word(status.condition()));
        for (RingStatus.Peer peer : status.peers()) {
            if (!peer.node().equals(holder)) continue;
            peer.condition().ifPresent(condition -> json.field("condition", word(condition)));
            json.field("lacks", peer.lacks());
        }
        json.end();
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
