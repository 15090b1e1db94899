package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.placement.Sites;
import io.quorate.replica.api.AddressedMessage;
import io.quorate.replica.snapshot.SnapshotMessage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chain replication between sites. All messages for the learners of another site go to one node of
 * that site, the relay, which forwards them. So identical messages cross the link only once.
 * Responses bypass the relay. Both directions are batched, because no commit waits for a learner.
 *
 * <p>Messages between voters are never relayed or delayed. If a relay dies, the consensus engines
 * resend the lost messages.
 */
final class RelayRouter {

    /** The most batches sent to a node in another site per heartbeat period. */
    private static final int BATCHES_PER_PERIOD = 20;

    /** A relay node is bypassed if it takes this many heartbeat periods to forward a message. */
    private static final int SILENT_PERIODS_MAX = 2;

    /**
     * How many heartbeat periods a site's relay node may be unreachable, while other nodes of that
     * site respond, before it is bypassed.
     */
    private static final int UNREACHED_PERIODS_MAX = 20;

    /** For how many heartbeat periods a relay node is bypassed after it failed to deliver. */
    private static final int AVOIDED_PERIODS = 60;

    /** The size at which a batch is sent without further delay. */
    private static final int BATCH_BYTES = 256 << 10;

    /** How many queued messages are searched for a duplicate or a superseded one. */
    private static final int LOOK_BACK = 64;

    private record Path(NodeId relay, NodeId receiver) {}

    /** The messages queued for one remote node. They stay in order for each receiver and group. */
    private final class Batch {
        final List<Relayed.Item> items = new ArrayList<>();
        long bytes;
        long dueNanos = Long.MIN_VALUE;

        /**
         * Queues a message. If an equal message is already queued for another node, adds {@code
         * receiver} to that message's receivers instead, unless this would change the order in
         * which {@code receiver} gets its messages.
         */
        void share(GroupId group, NodeId receiver, PeerMessage message) {
            for (Relayed.Item item : latest().reversed()) {
                if (!item.group().equals(group)) continue;
                if (item.receivers().contains(receiver)) break;
                if (!item.message().equals(message)) continue;
                item.receivers().add(receiver);
                return;
            }
            add(group, receiver, message);
        }

        /** Queues a message, and drops a queued one that it supersedes. */
        void replace(GroupId group, NodeId receiver, PeerMessage message) {
            List<Relayed.Item> latest = latest();
            for (int i = latest.size() - 1; i >= 0; i--) {
                Relayed.Item item = latest.get(i);
                if (!item.group().equals(group) || !message.replaces(item.message())) continue;
                bytes -= latest.remove(i).message().bytes();
                break;
            }
            add(group, receiver, message);
        }

        private List<Relayed.Item> latest() {
            return items.subList(Math.max(0, items.size() - LOOK_BACK), items.size());
        }

        private void add(GroupId group, NodeId receiver, PeerMessage message) {
            items.add(new Relayed.Item(group, new ArrayList<>(List.of(receiver)), message));
            bytes += message.bytes();
        }

        /** Empties the batch if it is due, and returns what it held. */
        List<Relayed.Item> takeIfDue(long nowNanos) {
            if (items.isEmpty() || (nowNanos < dueNanos && bytes < BATCH_BYTES)) return List.of();
            List<Relayed.Item> leaving = List.copyOf(items);
            items.clear();
            bytes = 0;
            dueNanos = nowNanos + context.config.periodNanos() / BATCHES_PER_PERIOD;
            return leaving;
        }
    }

    private final StandbyContext context;
    private final SiteMonitor monitor;
    private final SortedMap<String, NodeId> relays = new TreeMap<>();
    private final SortedMap<NodeId, Batch> toRelays = new TreeMap<>();
    private final SortedMap<NodeId, Batch> responses = new TreeMap<>();

    /** For each receiver, the time at which its oldest unacknowledged relayed message was sent. */
    private final SortedMap<NodeId, Long> unconfirmedNanos = new TreeMap<>();

    /**
     * For each receiver, the time when this node learned that the relay node had got the messages
     * for that receiver. Covers only receivers that have not yet acknowledged those messages.
     */
    private final SortedMap<NodeId, Long> atRelayNanos = new TreeMap<>();

    /** For each site, the last time it seemed cut off: none of its nodes answered heartbeats. */
    private final SortedMap<String, Long> stalledNanos = new TreeMap<>();

    private final Map<Path, Long> avoidedUntilNanos = new LinkedHashMap<>();
    private Sites sites = Sites.NONE;

    RelayRouter(StandbyContext context, SiteMonitor monitor) {
        this.context = context;
        this.monitor = monitor;
    }

    /** Sends a message of a consensus group by the best path. */
    void send(GroupId group, NodeId to, PeerMessage message) {
        AddressedMessage addressed = AddressedMessage.of(message);
        if (!isFar(to)
                || addressed.message() instanceof SnapshotMessage
                || !context.groups.containsKey(group)) {
            context.host.send(group, to, message);
            return;
        }
        StandbyContext.Group own = context.groups.get(group);
        Members members = own.engine().members();
        NodeId receiver = to.replica(addressed.to());
        NodeId relay = relays.get(sites.of(to));
        if (members.staysLearner(own.self())) {
            respond(group, to, message);
        } else if (members.staysLearner(receiver) && relay != null && isUsable(relay, to)) {
            unconfirmedNanos.putIfAbsent(to, context.host.nowNanos());
            toRelays.computeIfAbsent(relay, _ -> new Batch())
                    .share(group, receiver, addressed.sentTo(0));
        } else {
            context.host.send(group, to, message);
        }
    }

    private boolean isFar(NodeId node) {
        return sites.byNode().containsKey(node) && !sites.of(node).equals(sites.of(context.self));
    }

    private boolean isUsable(NodeId relay, NodeId receiver) {
        Set<NodeId> connected = context.host.connected();
        return connected.contains(relay)
                && connected.contains(receiver)
                && !avoidedUntilNanos.containsKey(new Path(relay, receiver));
    }

    private void respond(GroupId group, NodeId to, PeerMessage message) {
        responses.computeIfAbsent(to, _ -> new Batch()).replace(group, to, message);
    }

    /** Sends items in frames of about the batch size, so that each fits the link's frame limit. */
    private void sendInFrames(NodeId to, NodeId origin, List<Relayed.Item> items) {
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            bytes += items.get(i).message().bytes();
            if (bytes < BATCH_BYTES && i < items.size() - 1) continue;
            context.host.send(GroupId.FIRST, to, new Relayed(origin, items.subList(first, i + 1)));
            first = i + 1;
            bytes = 0;
        }
    }

    /**
     * Returns the messages in the batch that are meant for this node. If this node is its site's
     * relay, it also forwards the other messages to their receivers.
     */
    List<Relayed.Item> receive(NodeId from, Relayed relayed) {
        SortedMap<NodeId, List<Relayed.Item>> byReceiver = new TreeMap<>();
        for (Relayed.Item item : relayed.items()) {
            for (NodeId receiver : item.receivers())
                byReceiver
                        .computeIfAbsent(receiver.node(), _ -> new ArrayList<>())
                        .add(new Relayed.Item(item.group(), List.of(receiver), item.message()));
        }
        List<Relayed.Item> own = byReceiver.getOrDefault(context.self, List.of());
        byReceiver.remove(context.self);
        if (from.equals(relayed.origin()))
            byReceiver.forEach((receiver, items) -> sendInFrames(receiver, from, items));
        if (!own.isEmpty())
            respond(GroupId.FIRST, relayed.origin(), new StandbyMessage.Delivered());
        return own;
    }

    /** Records that a node has acknowledged the messages that were sent to it through a relay. */
    void delivered(NodeId receiver) {
        unconfirmedNanos.remove(receiver);
        atRelayNanos.remove(receiver);
    }

    /**
     * Whether a relay node has failed to deliver to a receiver, and should be bypassed. A slow or
     * stalled link between the sites is no reason to bypass the relay. Direct messages would use
     * the same link, and would carry each entry across it once per receiver.
     */
    private boolean isBroken(long nowNanos, Path path, long sinceNanos) {
        long periodNanos = context.config.periodNanos();
        if (monitor.hasEchoed(path.relay(), sinceNanos))
            return nowNanos - atRelayNanos.computeIfAbsent(path.receiver(), _ -> nowNanos)
                    >= SILENT_PERIODS_MAX * periodNanos;
        long recentNanos = nowNanos - 2 * SILENT_PERIODS_MAX * periodNanos;
        String site = sites.of(path.relay());
        if (sites.members(site).stream().noneMatch(node -> monitor.hasEchoed(node, recentNanos))) {
            stalledNanos.put(site, nowNanos);
        }
        return nowNanos - Math.max(sinceNanos, stalledNanos.getOrDefault(site, sinceNanos))
                >= UNREACHED_PERIODS_MAX * periodNanos;
    }

    /**
     * Detects relay nodes that fail to deliver messages. Then chooses, for each site that needs
     * one, the relay node that forwards messages within that site.
     */
    void tick(long nowNanos) {
        long periodNanos = context.config.periodNanos();
        sites = context.sites();
        avoidedUntilNanos.values().removeIf(until -> nowNanos >= until);
        unconfirmedNanos.keySet().removeIf(receiver -> !relays.containsKey(sites.of(receiver)));
        atRelayNanos.keySet().retainAll(unconfirmedNanos.keySet());
        stalledNanos.keySet().retainAll(relays.keySet());
        for (NodeId receiver : List.copyOf(unconfirmedNanos.keySet())) {
            var path = new Path(relays.get(sites.of(receiver)), receiver);
            if (!isBroken(nowNanos, path, unconfirmedNanos.get(receiver))) continue;
            avoidedUntilNanos.put(path, nowNanos + AVOIDED_PERIODS * periodNanos);
            delivered(receiver);
        }
        relays.entrySet().removeIf(relay -> !mayRelay(nowNanos, relay.getValue(), relay.getKey()));
        for (String site : sites.names()) {
            if (relays.containsKey(site)) continue;
            sites.members(site).forEach(this::delivered);
            sites.members(site).stream()
                    .filter(node -> mayRelay(nowNanos, node, site))
                    .findFirst()
                    .ifPresent(node -> relays.put(site, node));
        }
        for (SortedMap<NodeId, Batch> batches : List.of(toRelays, responses))
            batches.values().removeIf(batch -> batch.items.isEmpty() && nowNanos >= batch.dueNanos);
    }

    private boolean mayRelay(long nowNanos, NodeId node, String site) {
        return sites.of(node).equals(site)
                && isFar(node)
                && isUsable(node, node)
                && monitor.isUp(nowNanos, node);
    }

    void flush(long nowNanos) {
        toRelays.forEach(
                (relay, batch) -> sendInFrames(relay, context.self, batch.takeIfDue(nowNanos)));
        responses.forEach((to, batch) -> {
            for (Relayed.Item item : batch.takeIfDue(nowNanos))
                context.host.send(item.group(), to, item.message());
        });
    }

    void clear() {
        toRelays.clear();
        responses.clear();
    }

    long wakeNanos() {
        long first = Long.MAX_VALUE;
        for (Batch batch : toRelays.values())
            if (!batch.items.isEmpty()) first = Math.min(first, batch.dueNanos);
        for (Batch batch : responses.values())
            if (!batch.items.isEmpty()) first = Math.min(first, batch.dueNanos);
        return first;
    }
}
