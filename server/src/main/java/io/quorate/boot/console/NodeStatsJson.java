package io.quorate.boot.console;

import io.quorate.adapter.metrics.GroupSample;
import io.quorate.adapter.metrics.KeyspaceSample;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.adapter.metrics.RingSample;
import io.quorate.core.NodeId;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RingStatus.Count;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.json.JsonText;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.replica.txn.TxnStatus;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Writes a node's groups and quorum keyspaces for the console. */
record NodeStatsJson(NodeId self, JsonText json) {

    private static final int TXNS_MAX = 10;

    void write(NodeStats stats) {
        json.object("groups")
                .field("held", stats.groups().size())
                .field("led", stats.count(GroupSample::leads))
                .field("leaderless", stats.count(group -> !group.hasLeader()))
                .field("storeBytes", stats.sum(GroupSample::storeBytes))
                .field("revisions", stats.sum(group -> group.replica().revision()))
                .list("standingOut");
        stats.topGroups().forEach(this::group);
        json.endList().end().list("rings");
        stats.rings().forEach(this::ring);
        json.endList().list("tenants");
        stats.keyspaces().forEach(this::tenant);
        json.endList()
                .object("transactions")
                .field("open", stats.txns().open().size())
                .field("committed", stats.txns().committed())
                .field("aborted", stats.txns().aborted())
                .list("oldest");
        stats.txns().open().stream()
                .sorted(Comparator.comparingLong(TxnStatus::ageNanos).reversed())
                .limit(TXNS_MAX)
                .forEach(this::transaction);
        json.endList().end();
        standby(stats.standby());
        new PlacementJson(json).write(stats.placement());
    }

    private void standby(StandbyStatus status) {
        json.object("standby")
                .field("fence", status.fence().orElse(""))
                .field("rings", String.join(", ", status.rings()))
                .list("sites");
        status.sites().forEach(this::site);
        json.endList().end();
    }

    private void site(StandbyStatus.Site site) {
        json.object().field("name", site.name()).field("primary", site.isPrimary()).list("members");
        for (StandbyStatus.Node node : site.members())
            json.object()
                    .field("id", node.id().name())
                    .field("state", node.mode().map(NodeStatsJson::word).orElse("down"))
                    .end();
        json.endList().list("lags");
        for (StandbyStatus.Lag lag : site.lags()) {
            json.object().field("keyspace", lag.keyspace());
            lag.millis().ifPresent(millis -> json.field("seconds", millis / 1e3));
            json.end();
        }
        json.endList().end();
    }

    private void transaction(TxnStatus txn) {
        json.object()
                .field("id", txn.id().toString())
                .field("stage", word(txn.stage()))
                .field("groups", numbers(txn.groups()))
                .field("waitsFor", numbers(txn.waitsFor()))
                .field("ageSeconds", txn.ageNanos() / 1e9)
                .end();
    }

    private static String numbers(List<GroupId> groups) {
        return groups.stream()
                .map(group -> Integer.toString(group.value()))
                .collect(Collectors.joining(", "));
    }

    private void group(GroupSample group) {
        EngineStatus engine = group.replica().engine();
        json.object()
                .field("number", group.id().value())
                .field("keyspace", group.keyspace())
                .field("health", word(group.health()))
                .field("leader", engine.leader().map(NodeId::node).map(NodeId::name).orElse(""))
                .field("term", engine.round())
                .field("revision", group.replica().revision())
                .field("lag", group.lagEntries())
                .field("storeBytes", group.storeBytes())
                .end();
    }

    private void tenant(KeyspaceSample tenant) {
        json.object().field("keyspace", tenant.name());
        tenant.held()
                .ifPresent(keyspace ->
                        json.field("keys", keyspace.usage().keys())
                                .field("bytes", keyspace.usage().bytes())
                                .field("bytesMax", keyspace.limits().bytesMax()));
        tenant.calls()
                .ifPresent(stats ->
                        json.field("calls", stats.count())
                                .field("timed", stats.responses())
                                .field("seconds", stats.seconds()));
        json.end();
    }

    private void ring(RingSample ring) {
        RingStatus status = ring.status();
        RingSettings settings = status.ring().settings();
        json.object()
                .field("number", ring.id().value())
                .field("keyspace", ring.keyspace())
                .field("copies", settings.copies())
                .field("r", settings.r())
                .field("w", settings.w())
                .field("conflict", word(settings.conflict()))
                .field("here", status.condition() != ReplicaCondition.OUTSIDE)
                .field("keys", status.keys())
                .field("siblings", status.conflicts())
                .field("hints", status.hints())
                .field("readRepairs", (long) status.counts().get(Count.READ_REPAIRS))
                .field("pulled", (long) status.counts().get(Count.ROWS_PULLED))
                .list("replicas");
        status.ring().holders().stream().sorted().forEach(replica -> replica(replica, status));
        json.endList().end();
    }

    /** Writes one replica of a quorum keyspace, omitting the fields this node does not know. */
    private void replica(NodeId replica, RingStatus status) {
        json.object().field("id", replica.name());
        if (replica.equals(self)) json.field("condition", word(status.condition()));
        for (RingStatus.Peer peer : status.peers()) {
            if (!peer.node().equals(replica)) continue;
            peer.condition().ifPresent(condition -> json.field("condition", word(condition)));
            json.field("lacks", peer.lacks());
        }
        json.end();
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
