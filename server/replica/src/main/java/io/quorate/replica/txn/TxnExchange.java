package io.quorate.replica.txn;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.Transaction;
import io.quorate.core.state.txn.TxnTable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Gives two-phase commit the state of a group that this node may not hold. It works between two
 * groups of which at least one is placed, and for a vote that follows that of a placed group.
 *
 * <p>A replica that waits for another group sends a request to that group's likeliest leader, at
 * each change and each tick. The request has the sender's own view, and the steps that the other
 * group should take. Any replica responds with its view, and again after each change. Nothing is
 * acknowledged: a lost message, a new leader and a moved replica all end in another request.
 */
final class TxnExchange {

    /** After this long without a response, another node is asked. Steps are also sent again. */
    private static final long RETRY_NANOS = 200_000_000;

    /** For how long a request asks for the changes that follow it. */
    private static final long SUBSCRIPTION_NANOS = 1_000_000_000;

    /** An unused view is kept so long, because it saves the next transaction a round trip. */
    private static final long UNUSED_NANOS = 5_000_000_000L;

    /** The steps or the results in one message end after this many bytes. */
    private static final int PAYLOAD_BYTES = 1 << 20;

    /** Above this, only the results of each group's oldest transaction are taken. */
    private static final long RESULT_BYTES_MAX = 16 << 20;

    /** The replicas on this node. */
    interface Replicas {

        /** A group's state; empty if this node has none that can be trusted. */
        Optional<KeyValueMachine> state(GroupId group);

        /** The node of a group's leader, as this node's replica knows it. */
        Optional<NodeId> leader(GroupId group);

        boolean leads(GroupId group);
    }

    /** A replica on this node, and another group. */
    private record Pair(GroupId local, GroupId other) {}

    private static final class Subscriber {
        SortedSet<Long> results = new TreeSet<>();
        long untilNanos;
        long sentVersion;
        boolean isDue;
    }

    private static final class Link {
        Optional<TxnView> view = Optional.empty();
        final SortedMap<Long, TxnTable.Results> results = new TreeMap<>();
        final Map<NodeId, Subscriber> subscribers = new TreeMap<>();
        long usedNanos;

        /** What the present run of the driver needs from the other group. */
        boolean isAwaited;

        final List<TxnPlanner.Step> steps = new ArrayList<>();
        final SortedSet<Long> wanted = new TreeSet<>();

        /** When each step was last sent to the target, by the step's transaction and kind. */
        final Map<TxnPlanner.StepName, Long> sentNanos = new LinkedHashMap<>();

        SortedSet<Long> sentWanted = new TreeSet<>();
        long sentVersion = -1;
        Optional<NodeId> target = Optional.empty();
        OptionalLong unansweredSinceNanos = OptionalLong.empty();
    }

    private final Replicas replicas;
    private final TxnPeers peers;
    private final Map<Pair, Link> links = new LinkedHashMap<>();
    private long resultBytes;

    TxnExchange(Replicas replicas, TxnPeers peers) {
        this.replicas = replicas;
        this.peers = peers;
    }

    boolean isIdle() {
        return links.isEmpty();
    }

    /** The newest state of a group that this node has for a reader: its replica's, or a view. */
    Optional<TxnState> state(GroupId group, GroupId reader) {
        Optional<TxnState> local =
                replicas.state(group).map(its -> new TxnState.Local(its, reader));
        Optional<TxnView> view = find(reader, group).flatMap(link -> link.view);
        return view.isPresent() && local.map(view.get()::isNewerThan).orElse(true)
                ? Optional.of(view.get())
                : local;
    }

    /** Whether this node has the results of a group's finished part. */
    boolean hasResults(GroupId group, TxnId id) {
        return finishedIn(group, id).isPresent() || received(group, id).isPresent();
    }

    /** The results of a group's finished part, which this node must have. */
    TxnTable.Results results(GroupId group, TxnId id) {
        return received(group, id).orElseGet(() -> finishedIn(group, id).orElseThrow().results(id));
    }

    private Optional<TxnTable> finishedIn(GroupId group, TxnId id) {
        return replicas.state(group)
                .map(KeyValueMachine::txns)
                .filter(txns -> txns.part(id).orElse(null) instanceof PartState.Finished);
    }

    private Optional<TxnTable.Results> received(GroupId group, TxnId id) {
        return find(id.coordinator(), group).map(link -> link.results.get(id.number()));
    }

    private Optional<Link> find(GroupId local, GroupId other) {
        return links.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(links.get(new Pair(local, other)));
    }

    /** Whether a replica on this node depends on messages for the state of another group. */
    private boolean needsLink(GroupId local, GroupId other) {
        return !local.equals(other)
                && !replicas.leads(other)
                && (peers.isPlaced(local) || peers.isPlaced(other));
    }

    private Optional<Link> awaited(GroupId local, GroupId other) {
        return needsLink(local, other) ? Optional.of(awaitedLink(local, other)) : Optional.empty();
    }

    private Link awaitedLink(GroupId local, GroupId other) {
        Link link = links.computeIfAbsent(new Pair(local, other), _ -> new Link());
        link.isAwaited = true;
        return link;
    }

    /** Notes that a local replica waits for another group. The next {@link #flush} asks it. */
    void await(GroupId local, GroupId other) {
        var _ = awaited(local, other);
    }

    /** Like {@link #await}, and asks for the other group's results of a transaction. */
    void awaitResults(TxnId id, GroupId other) {
        if (!hasResults(other, id))
            awaited(id.coordinator(), other).ifPresent(link -> link.wanted.add(id.number()));
    }

    /** Like {@link #await}, and asks another group to take a step. */
    void request(GroupId local, TxnPlanner.Step step) {
        awaited(local, step.group()).ifPresent(link -> link.steps.add(step));
    }

    /**
     * Like {@link #request}, for a step of a transaction that a local replica coordinates. A group
     * votes after those before it, and its leader may have no replica of a placed one. So it must
     * be asked even if both it and the coordinator are on all members.
     */
    void request(Transaction txn, TxnPlanner.Step step) {
        GroupId local = txn.id().coordinator();
        boolean followsPlacedVote =
                step.command() instanceof Command.Prepare
                        && !replicas.leads(step.group())
                        && txn.participants().stream()
                                .map(TxnPart::group)
                                .anyMatch(its ->
                                        its.compareTo(step.group()) < 0 && peers.isPlaced(its));
        if (followsPlacedVote) awaitedLink(local, step.group()).steps.add(step);
        else request(local, step);
    }

    /** Takes an update for a replica on this node. */
    void receive(long nowNanos, GroupId local, NodeId from, TxnUpdate update) {
        Link link = links.computeIfAbsent(new Pair(local, update.source()), _ -> new Link());
        // A group that was lost begins its log again, so indexes count only in one generation.
        int generation = link.view.map(TxnView::generation).orElse(0);
        if (update.view().generation() < generation) return;
        if (update.view().generation() > generation) link.view = Optional.empty();
        link.usedNanos = nowNanos;
        if (link.view.isEmpty() || update.view().index() > link.view.get().index())
            link.view = Optional.of(update.view());
        update.results()
                .forEach((number, results) -> keep(new TxnId(local, number), link, results));
        if (link.target.isEmpty() || link.target.get().equals(from)) {
            // A node that knows no leader counts as silent, so that another is asked.
            if (update.leader().isPresent()) link.unansweredSinceNanos = OptionalLong.empty();
            update.leader()
                    .filter(peers.nodes(update.source())::contains)
                    .ifPresent(leader -> aim(link, leader));
        }
        if (update.request().isEmpty()) return;
        Subscriber subscriber = link.subscribers.computeIfAbsent(from, _ -> new Subscriber());
        subscriber.results = new TreeSet<>(update.request().get().results());
        subscriber.untilNanos = nowNanos + SUBSCRIPTION_NANOS;
        subscriber.isDue = true;
    }

    private void keep(TxnId id, Link link, TxnTable.Results results) {
        Optional<TxnTable> txns =
                replicas.state(id.coordinator())
                        .map(KeyValueMachine::txns)
                        .filter(its -> its.coordinated(id).isPresent());
        if (txns.isEmpty() || link.results.containsKey(id.number())) return;
        boolean isOldest = txns.get().coordinated().iterator().next().id().equals(id);
        if (resultBytes >= RESULT_BYTES_MAX && !isOldest) return;
        link.results.put(id.number(), results);
        resultBytes += results.bytes();
    }

    private static void aim(Link link, NodeId node) {
        if (!link.target.equals(Optional.of(node))) link.sentNanos.clear();
        link.target = Optional.of(node);
    }

    /** Sends the requests of this run of the driver, and the responses that are due. */
    void flush(long nowNanos, boolean isTick) {
        links.forEach((pair, link) -> {
            Optional<KeyValueMachine> state = replicas.state(pair.local);
            if (state.isPresent() && link.isAwaited)
                request(nowNanos, isTick, pair, link, state.get());
            // A participant waits only at ticks. A run between two says nothing about it.
            else if (isTick) link.unansweredSinceNanos = OptionalLong.empty();
            if (state.isPresent())
                link.subscribers.forEach((node, its) -> respond(pair, node, its, state.get()));
            link.isAwaited = false;
            link.steps.clear();
            link.wanted.clear();
        });
        if (isTick) expire(nowNanos);
    }

    private void request(
            long nowNanos, boolean isTick, Pair pair, Link link, KeyValueMachine state) {
        link.usedNanos = nowNanos;
        boolean isSilent = nowNanos - link.unansweredSinceNanos.orElse(nowNanos) >= RETRY_NANOS;
        if (link.target.isEmpty() || isSilent) {
            List<NodeId> nodes = peers.nodes(pair.other);
            if (nodes.isEmpty()) return;
            aim(link, nodes.get((link.target.map(nodes::indexOf).orElse(-1) + 1) % nodes.size()));
            link.unansweredSinceNanos = OptionalLong.empty();
        }
        link.sentNanos.values().removeIf(sent -> nowNanos - sent >= RETRY_NANOS);
        link.steps.removeIf(step -> link.sentNanos.putIfAbsent(step.name(), nowNanos) != null);
        boolean hasNews =
                link.sentVersion != state.txns().version()
                        || !link.sentWanted.containsAll(link.wanted);
        if (!isTick && !hasNews && link.steps.isEmpty()) return;
        link.sentVersion = state.txns().version();
        link.sentWanted = new TreeSet<>(link.wanted);
        if (link.unansweredSinceNanos.isEmpty())
            link.unansweredSinceNanos = OptionalLong.of(nowNanos);
        Iterator<TxnPlanner.Step> left = link.steps.iterator();
        do {
            List<Bytes> steps = new ArrayList<>();
            for (int bytes = 0;
                    bytes < PAYLOAD_BYTES && left.hasNext();
                    bytes += steps.getLast().size())
                steps.add(CommandCodec.encode(left.next().command()));
            var request = new TxnUpdate.Request(steps, link.sentWanted);
            send(pair, link.target.orElseThrow(), state, Optional.of(request), new TreeMap<>());
        } while (left.hasNext());
    }

    private void respond(Pair pair, NodeId node, Subscriber subscriber, KeyValueMachine state) {
        if (!subscriber.isDue && subscriber.sentVersion == state.txns().version()) return;
        subscriber.isDue = false;
        subscriber.sentVersion = state.txns().version();
        SortedMap<Long, TxnTable.Results> results = new TreeMap<>();
        int bytes = 0;
        for (long number : subscriber.results) {
            var id = new TxnId(pair.other, number);
            if (bytes >= PAYLOAD_BYTES || finishedIn(pair.local, id).isEmpty()) continue;
            results.put(number, state.txns().results(id));
            bytes += results.get(number).bytes();
        }
        subscriber.results.removeAll(results.keySet());
        send(pair, node, state, Optional.empty(), results);
    }

    private void send(
            Pair pair,
            NodeId to,
            KeyValueMachine state,
            Optional<TxnUpdate.Request> request,
            SortedMap<Long, TxnTable.Results> results) {
        TxnView view = new TxnState.Local(state, pair.other).view();
        peers.send(
                pair.other,
                to,
                new TxnUpdate(pair.local, replicas.leader(pair.local), view, request, results));
    }

    private void expire(long nowNanos) {
        links.entrySet().removeIf(its -> nowNanos - its.getValue().usedNanos >= UNUSED_NANOS);
        resultBytes = 0;
        links.forEach((pair, link) -> {
            link.subscribers.values().removeIf(its -> nowNanos - its.untilNanos >= 0);
            Optional<TxnTable> txns = replicas.state(pair.local).map(KeyValueMachine::txns);
            link.results
                    .keySet()
                    .removeIf(number ->
                            txns.flatMap(its -> its.coordinated(new TxnId(pair.local, number)))
                                    .isEmpty());
            for (TxnTable.Results results : link.results.values()) resultBytes += results.bytes();
        });
    }
}
