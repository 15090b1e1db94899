package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.core.store.StoreStats;
import io.quorate.core.store.StoreStats.Family;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.api.InFlightStats;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.placement.PlacementStatus;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.replica.txn.TxnStats;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The metrics that are read from the {@link NodeSample} at each scrape. Roles and log positions
 * describe group 1; load figures are summed over all groups.
 */
record SampleMetrics(Meters meters, Supplier<NodeSample> sample) {

    private static final String SERVER = "quorate.server.";

    void register() {
        firstGroup();
        requests();
        history();
        groups();
        topGroups();
        keyspaces();
        corruption();
        transactions();
        standby();
        placement();
        liveness();
        disk();
        stores();
    }

    private NodeStats stats() {
        return sample.get().stats();
    }

    /** A table for metrics with this prefix, read from {@code part} of the node's latest sample. */
    private <R> MetricTable<R> of(String prefix, Function<NodeSample, R> part) {
        return meters.row(prefix, () -> part.apply(sample.get()));
    }

    private static ToDoubleFunction<NodeStats> sum(ToLongFunction<ReplicaStatus> value) {
        return stats -> stats.sum(group -> value.applyAsLong(group.replica()));
    }

    private static ToDoubleFunction<NodeStats> inFlight(ToLongFunction<InFlightStats> value) {
        return sum(replica -> value.applyAsLong(replica.inFlight()));
    }

    /** Adds a counter that sums a count over all groups, including the removed ones. */
    private void total(String name, String help, ToLongFunction<GroupSample> count) {
        of(SERVER, now -> now.stats().groups())
                .counter(name, help, new MonotonicSum<>(GroupSample::id, count));
    }

    private void firstGroup() {
        var log = of(SERVER, now -> now.replica().engine());
        log.flag("is.leader", "1 if this node leads", now -> now.role() == Role.LEADER);
        log.flag(
                "is.learner",
                "1 if this node gets the log and has no vote",
                now -> now.role() == Role.LEARNER);
        log.flag("has.leader", "1 if this node knows a leader", now -> now.leader().isPresent());
        log.gauge("term", "Term or ballot round", EngineStatus::round);
        log.gauge("voters", "Members with a vote", now -> now.members().voters().size());
        log.gauge("learners", "Members without a vote", now -> now.members().learners().size());
        log.gauge(
                "commit.index", "The last entry known to be committed", EngineStatus::commitIndex);
        log.gauge("last.index", "The last entry of this node's log", EngineStatus::lastIndex);
        log.counter(
                "proposals.committed",
                "Entries committed since the cluster began",
                EngineStatus::commitIndex);

        var state = of(SERVER, NodeSample::replica);
        state.gauge("revision", "The store's revision", ReplicaStatus::revision);
        state.gauge(
                "applied.index",
                "The last entry applied to the store",
                ReplicaStatus::appliedIndex);
        state.counter(
                "proposals.applied",
                "Entries applied since the cluster began",
                ReplicaStatus::appliedIndex);
    }

    private void requests() {
        var node = meters.row(SERVER, sample);
        node.gauge(
                "mailbox.depth",
                "What the replica's last turn found waiting",
                NodeSample::mailboxDepth);
        node.counter(
                "requests.refused",
                "Requests refused because as many as may be were in flight",
                NodeSample::requestsRefused);
        node.gauge("connections", "Connections of clients that are open", NodeSample::connections);
        node.counter(
                "connections.refused",
                "Connections refused because there were as many as may be",
                NodeSample::connectionsRefused);

        var calls = of(SERVER, NodeSample::calls);
        calls.gauge("calls", "Calls of clients that are open", CallsSample::open);
        calls.gauge(
                "request.bytes",
                "Bytes of requests that have come and are not done",
                CallsSample::requestBytes);
        calls.gauge("answer.bytes", "Bytes of answers on their way", CallsSample::responseBytes);
        calls.gauge("views", "Views of the state that calls keep open", CallsSample::views);

        var all = of(SERVER, NodeSample::stats);
        all.gauge(
                "proposals.pending",
                "Writes and changes of members accepted and not answered yet",
                sum(replica -> replica.requestsInFlight() - replica.inFlight().reads()));
        all.gauge("reads.pending", "Reads that wait for an answer", inFlight(InFlightStats::reads));
        all.gauge("watches", "Open watches", inFlight(InFlightStats::watches));
        all.gauge(
                "watches.behind",
                "Watches that read old changes from the store",
                inFlight(InFlightStats::watchesBehind));
        all.gauge(
                "session.reads.waiting",
                "Reads that wait until this node has come up to their session",
                inFlight(InFlightStats::sessionReads));
        total(
                "session.waits",
                "Reads that have had to wait for that",
                group -> group.replica().inFlight().sessionWaits());
    }

    private void history() {
        var all = of(SERVER, NodeSample::stats);
        var first = of(SERVER, NodeSample::replica);
        first.gauge(
                "compacted.revision",
                "The first revision that can be read; 0 if the past was never given up",
                replica -> replica.history().compacted());
        all.flag(
                "compaction.pending",
                "1 while rows of the past that is given up are being removed",
                stats -> stats.count(GroupSample::isCompacting) > 0);
        total(
                "compaction.removed.changes",
                "Changes of the past that is given up that this process has removed",
                group -> group.replica().history().rows());
    }

    private void groups() {
        var all = of("quorate.", NodeSample::stats);
        all.gauge("groups.held", "Groups on this node", stats -> stats.groups().size());
        all.gauge(
                "groups.led", "Groups that this node leads", now -> now.count(GroupSample::leads));
        all.gauge(
                "groups.leaderless",
                "Groups of which this node knows no leader",
                stats -> stats.count(group -> !group.hasLeader()));
        all.gauge(
                "paxos.open.slots",
                "Slots that this node has accepted and not learned",
                sum(replica -> replica.engine().openSlots().accepted()));
        all.gauge(
                "paxos.missing.slots",
                "Slots below those in which it holds no value",
                sum(replica -> replica.engine().openSlots().missing()));
        all.gauge(
                "snapshot.receive.progress.ratio",
                "How much is here of the snapshot that comes; NaN if none does",
                stats -> stats.max(GroupSample::snapshotReceivedRatio));
    }

    private void keyspaces() {
        MetricTable<KeyspaceSample> held =
                meters.table(
                        "quorate.keyspace.",
                        () ->
                                stats().keyspaces().stream()
                                        .filter(sample -> sample.held().isPresent())
                                        .toList(),
                        sample -> Tags.of("keyspace", sample.name()));
        held.gauge("keys", "Its live keys", sample -> sample.usage().keys());
        held.gauge(
                "bytes", "The size of its live keys and values", sample -> sample.usage().bytes());
        held.gauge(
                "keys.quota", "Its limit on keys; 0 for none", sample -> sample.limits().keysMax());
        held.gauge(
                "bytes.quota",
                "Its limit on bytes; 0 for none",
                sample -> sample.limits().bytesMax());
        held.gauge(
                "history.bytes",
                "The history that counts toward its limit",
                KeyspaceSample::historyBytes);
        held.gauge(
                "history.bytes.quota",
                "Its limit on history; 0 for none",
                sample -> sample.limits().historyBytesMax());
    }

    private void topGroups() {
        var top = meters.table("quorate.group.", () -> stats().topGroups(), SampleMetrics::labels);
        top.flag("is.leader", "1 if this node leads the group", GroupSample::leads);
        top.flag("has.leader", "1 if this node knows its leader", GroupSample::hasLeader);
        top.flag(
                "healthy",
                "1 if nothing is wrong with it",
                group -> group.health() == GroupSample.Health.HEALTHY);
        top.gauge("term", "Term or ballot round", group -> group.replica().engine().round());
        top.gauge("revision", "Its store's revision", group -> group.replica().revision());
        top.gauge(
                "lag.entries",
                "Committed, and not applied here or missing on a follower",
                GroupSample::lagEntries);
        top.gauge("store.bytes", "Its store's files and unflushed rows", GroupSample::storeBytes);
    }

    private static Tags labels(GroupSample group) {
        return Tags.of("group", Integer.toString(group.id().value()), "keyspace", group.keyspace());
    }

    /** Registers the metrics of corruption checks. Flags and ages show the worst group's value. */
    private void corruption() {
        var all = of("quorate.", NodeSample::stats);
        all.flag(
                "server.is.mending",
                "1 while the others repair what this node's journal lost: it does not vote",
                stats -> stats.count(GroupSample::isRepairing) > 0);
        all.flag(
                "state.unsound",
                "1 while this node's state is not shown",
                stats -> stats.count(group -> group.digests().isCorrupt()) > 0);
        all.flag(
                "states.divided",
                "1 while states differ, none a majority's",
                stats -> stats.count(group -> group.digests().isDiverged()) > 0);
        all.gauge(
                "digest.age.seconds",
                "Since the members' states were compared",
                stats -> stats.max(group -> group.digests().secondsSinceComparison()));
        all.gauge(
                "scrub.age.seconds",
                "Since all of the store was read through",
                stats -> stats.max(group -> group.digests().secondsSinceScrub()));
        all.gauge(
                "scrub.under.way.bytes",
                "What the scrub under way has read of the store",
                inFlight(InFlightStats::scrubBytes));
    }

    private void transactions() {
        var txns = of("quorate.transactions.", now -> now.stats().txns());
        txns.gauge(
                "open",
                "Transactions across groups that are not complete",
                now -> now.open().size());
        txns.gauge(
                "oldest.seconds",
                "For how long this node has known the oldest of them",
                now -> now.oldestNanos() / 1e9);
        txns.counter(
                "committed",
                "Transactions across groups that this node has answered as done",
                TxnStats::committed);
        txns.counter(
                "aborted",
                "Transactions across groups that began, and that this node has answered as"
                        + " not done",
                TxnStats::aborted);
    }

    private void standby() {
        var standby = of("quorate.standby.", now -> now.stats().standby());
        standby.gauge(
                "lag.seconds",
                "The greatest lag of any group in a standby site; +Inf if not known, NaN without"
                        + " one",
                StandbyStatus::lagSecondsMax);
        standby.flag(
                "fenced",
                "1 while this node is frozen, fenced, or stopped by the standby timeout",
                now -> now.fence().isPresent());
    }

    private void placement() {
        var all = of("quorate.placement.", now -> now.stats().placement());
        all.gauge("groups", "Placed groups in the cluster", now -> now.groups().size());
        all.gauge(
                "groups.under.replicated",
                "Those with fewer replicas up than copies",
                now -> now.count(PlacementStatus.Group::lacksCopies));
        all.gauge(
                "groups.without.leader",
                "Those for which no node that is up reports a leader",
                now -> now.count(group -> group.leader().isEmpty()));
        all.gauge(
                "groups.blocked",
                "On group 1's leader: groups and rings that need a move and cannot have it now",
                now -> now.groupsAndRings().filter(group -> group.obstacle().isPresent()).count());
        all.gauge(
                "moves",
                "Open moves of replicas",
                now -> now.groupsAndRings().filter(group -> group.move().isPresent()).count());
        all.gauge(
                "oldest.move.seconds",
                "For how long this node has known the oldest open move",
                now ->
                        now.groupsAndRings()
                                        .flatMap(group -> group.move().stream())
                                        .mapToLong(PlacementStatus.Move::ageNanos)
                                        .max()
                                        .orElse(0)
                                / 1e9);
    }

    private void liveness() {
        var own = of("quorate.liveness.", now -> now.stats().liveness());
        own.counter(
                "refutations", "Accusations that this node has refuted", SwimStatus::refutations);
        own.gauge(
                "slowness",
                "How much this node doubts itself, from 0 to 8",
                SwimStatus::localHealthScore);

        Supplier<SwimStatus> swim = () -> stats().liveness();
        var peers =
                meters.table(
                        "quorate.peer.", () -> swim.get().liveness().keySet(), PeerMetrics::labels);
        peers.flag(
                "alive",
                "1 while the peer answers probes",
                peer -> swim.get().on(peer) == MemberLiveness.ALIVE);
        peers.flag(
                "dead",
                "1 while the peer counts as dead",
                peer -> swim.get().on(peer) == MemberLiveness.DEAD);
        peers.flag(
                "answers.udp",
                "1 while the peer answers this node's datagrams",
                peer -> swim.get().byDatagram().contains(peer));
    }

    private void disk() {
        var disk = of("quorate.disk.", NodeSample::disk);
        disk.gauge("wal.size.bytes", "The journal's files", DiskSample::journal);
        disk.gauge(
                "wal.first.index",
                "The first entry that the journal holds",
                DiskSample::journalFirstIndex);
        disk.gauge(
                "free.bytes",
                "What the data directory's file system has left for this node",
                DiskSample::free);
        disk.gauge("size.bytes", "The data directory's file system", DiskSample::size);
    }

    private void stores() {
        store(
                "mvcc.db.total.size.in.bytes",
                "The store's files",
                now -> now.families().stream().mapToLong(Family::fileBytes).sum());
        store("store.cache.bytes", "In the store's cache", StoreStats::cacheBytes);
        store("store.flushes.running", "Flushes under way", StoreStats::flushes);
        store("store.compactions.running", "Compactions under way", StoreStats::compactions);
        store(
                "store.write.stopped",
                "1 while the store takes no writes until flushes and compactions catch up",
                now -> now.isWriteStopped() ? 1 : 0);
        store(
                "store.background.errors",
                "Failed flushes and compactions since the store was opened",
                StoreStats::backgroundErrors);

        MetricTable<Family> families =
                meters.table(
                        "quorate.store.",
                        () -> sample.get().store().map(StoreStats::families).orElse(List.of()),
                        family -> Tags.of("family", family.name()));
        families.gauge("keys", "About how many rows the family has", Family::keys);
        families.gauge("file.bytes", "The family's files", Family::fileBytes);
        families.gauge(
                "new.files", "Files of a flush that no compaction has merged", Family::newFiles);
        families.gauge("memtable.bytes", "Not in files yet", Family::memtableBytes);
        families.gauge(
                "compaction.pending.bytes",
                "About what compactions have yet to rewrite",
                Family::compactionPendingBytes);
    }

    /** Adds a gauge over all open stores together. It is NaN while no store is open. */
    private void store(String name, String help, ToDoubleFunction<StoreStats> value) {
        of("quorate.", NodeSample::store)
                .gauge(name, help, store -> store.map(value::applyAsDouble).orElse(Double.NaN));
    }
}
