package io.quorate.adapter.metrics;

import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineStatus.Role;
import io.quorate.replica.api.InFlightStats;
import io.quorate.replica.api.ReplicaStatus;

import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The metrics that are read from a node's replicas at each scrape. Roles and log positions describe
 * group 1; load figures are summed over all groups.
 */
final class ServerMetrics {

    private final Meters meters;
    private final Supplier<NodeSample> sample;

    private ServerMetrics(Meters meters, Supplier<NodeSample> sample) {
        this.meters = meters;
        this.sample = sample;
    }

    static void bindTo(Meters meters, Supplier<NodeSample> sample) {
        var server = new ServerMetrics(meters, sample);
        server.roles();
        server.log();
        server.history();
        server.requests();
        server.calls();
        server.inFlight();
    }

    private void roles() {
        role("is.leader", "1 if this node leads", Role.LEADER);
        role("is.learner", "1 if this node gets the log and has no vote", Role.LEARNER);
        any(
                "is.mending",
                "1 while the others repair what this node's journal lost: it does not vote",
                GroupSample::isRepairing);
        engine("has.leader", "1 if this node knows a leader", now -> bit(now.leader().isPresent()));
        engine("term", "Term or ballot round", EngineStatus::round);
        engine("voters", "Members with a vote", now -> now.members().voters().size());
        engine("learners", "Members without a vote", now -> now.members().learners().size());
    }

    private void log() {
        engine("commit.index", "The last entry known to be committed", EngineStatus::commitIndex);
        engine("last.index", "The last entry of this node's log", EngineStatus::lastIndex);
        replica(
                "applied.index",
                "The last entry applied to the store",
                ReplicaStatus::appliedIndex);
        replica("revision", "The store's revision", ReplicaStatus::revision);
        counter(
                "proposals.committed",
                "Entries committed since the cluster began",
                now -> now.replica().engine().commitIndex());
        counter(
                "proposals.applied",
                "Entries applied since the cluster began",
                now -> now.replica().appliedIndex());
    }

    private void history() {
        replica(
                "compacted.revision",
                "The first revision that can be read; 0 if the past was never given up",
                now -> now.history().compacted());
        any(
                "compaction.pending",
                "1 while rows of the past that is given up are being removed",
                now -> now.replica().history().removed() < now.replica().history().compacted());
        total(
                "compaction.removed.changes",
                "Changes of the past that is given up that this process has removed",
                now -> now.replica().history().rows());
    }

    private void requests() {
        gauge(
                "mailbox.depth",
                "What the replica's last turn found waiting",
                NodeSample::mailboxDepth);
        sum(
                "proposals.pending",
                "Writes and changes of members accepted and not answered yet",
                now -> now.requestsInFlight() - now.inFlight().reads());
        inFlight("reads.pending", "Reads that wait for an answer", InFlightStats::reads);
        counter(
                "requests.refused",
                "Requests refused because as many as may be were in flight",
                NodeSample::requestsRefused);
        gauge("connections", "Connections of clients that are open", NodeSample::connections);
        counter(
                "connections.refused",
                "Connections refused because there were as many as may be",
                NodeSample::connectionsRefused);
    }

    private void calls() {
        calls("calls", "Calls of clients that are open", CallsSample::open);
        calls(
                "request.bytes",
                "Bytes of requests that have come and are not done",
                CallsSample::requestBytes);
        calls("answer.bytes", "Bytes of answers on their way", CallsSample::responseBytes);
        calls("views", "Views of the state that calls keep open", CallsSample::views);
    }

    private void calls(String name, String help, ToDoubleFunction<CallsSample> value) {
        gauge(name, help, now -> value.applyAsDouble(now.calls()));
    }

    private void inFlight() {
        inFlight(
                "session.reads.waiting",
                "Reads that wait until this node has come up to their session",
                InFlightStats::sessionReads);
        total(
                "session.waits",
                "Reads that have had to wait for that",
                now -> now.replica().inFlight().sessionWaits());
        inFlight("watches", "Open watches", InFlightStats::watches);
        inFlight(
                "watches.behind",
                "Watches that read old changes from the store",
                InFlightStats::watchesBehind);
        meters.gauge(
                "quorate.snapshot.receive.progress.ratio",
                "How much is here of the snapshot that comes; NaN if none does",
                () -> stats().max(group -> snapshotReceiveProgress(group.replica().inFlight())));
        meters.gauge(
                "quorate.scrub.under.way.bytes",
                "What the scrub under way has read of the store",
                () -> stats().sum(group -> group.replica().inFlight().scrubBytes()));
    }

    private static double snapshotReceiveProgress(InFlightStats inFlight) {
        return inFlight.receiving()
                .map(now -> now.bytes() == 0 ? 0 : (double) now.bytesDone() / now.bytes())
                .orElse(Double.NaN);
    }

    private void role(String name, String help, Role role) {
        engine(name, help, now -> bit(now.role() == role));
    }

    private static double bit(boolean condition) {
        return condition ? 1 : 0;
    }

    private void engine(String name, String help, ToDoubleFunction<EngineStatus> value) {
        replica(name, help, now -> value.applyAsDouble(now.engine()));
    }

    private void inFlight(String name, String help, ToLongFunction<InFlightStats> value) {
        sum(name, help, now -> value.applyAsLong(now.inFlight()));
    }

    private void sum(String name, String help, ToLongFunction<ReplicaStatus> value) {
        gauge(name, help, now -> now.stats().sum(group -> value.applyAsLong(group.replica())));
    }

    private void any(String name, String help, Predicate<GroupSample> condition) {
        gauge(name, help, now -> bit(now.stats().count(condition) > 0));
    }

    private void total(String name, String help, ToLongFunction<GroupSample> value) {
        var total = new MonotonicSum<>(() -> stats().groups(), GroupSample::id, value);
        counter(name, help, _ -> total.getAsDouble());
    }

    private NodeStats stats() {
        return sample.get().stats();
    }

    private void replica(String name, String help, ToDoubleFunction<ReplicaStatus> value) {
        gauge(name, help, now -> value.applyAsDouble(now.replica()));
    }

    private void gauge(String name, String help, ToDoubleFunction<NodeSample> value) {
        meters.gauge("quorate.server." + name, help, () -> value.applyAsDouble(sample.get()));
    }

    private void counter(String name, String help, ToDoubleFunction<NodeSample> value) {
        meters.counter(
                "quorate.server." + name, help, this, () -> value.applyAsDouble(sample.get()));
    }
}
