package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The other members, in the random order in which this member probes them (SWIM, 4.3). Unlike in
 * the paper, the order is not reshuffled after each round. This halves the longest gap between two
 * probes of the same member.
 */
final class ProbeOrder {

    private final RandomGenerator random;
    private final Map<NodeId, MemberState> byId = new LinkedHashMap<>();
    private final List<MemberState> order = new ArrayList<>();
    private int position;

    ProbeOrder(RandomGenerator random) {
        this.random = random;
    }

    /** Replaces the set of members, and returns those that were removed. */
    List<MemberState> setMembers(long nowNanos, List<NodeId> ids) {
        List<MemberState> left = order.stream().filter(peer -> !ids.contains(peer.id)).toList();
        order.removeAll(left);
        byId.values().removeAll(left);
        for (NodeId id : ids) {
            var peer = new MemberState(id, nowNanos);
            if (byId.putIfAbsent(id, peer) == null) order.add(random.nextInt(members()), peer);
        }
        return left;
    }

    Optional<MemberState> find(NodeId id) {
        return Optional.ofNullable(byId.get(id));
    }

    Collection<MemberState> peers() {
        return byId.values();
    }

    /** How many members there are, including this one. */
    int members() {
        return order.size() + 1;
    }

    /** The next member to probe. Dead ones are probed too, because they are still members. */
    Optional<MemberState> next() {
        if (order.isEmpty()) return Optional.empty();
        position = (position + 1) % order.size();
        return Optional.of(order.get(position));
    }

    /** Some members, chosen at random, that can relay an indirect probe (ping-req) to a target. */
    List<NodeId> indirectProbers(MemberState target, int most) {
        int first = random.nextInt(order.size());
        return IntStream.range(first, first + order.size())
                .mapToObj(place -> order.get(place % order.size()))
                .filter(peer -> peer != target && !peer.liveness.isSuspectOrDead())
                .limit(most)
                .map(peer -> peer.id)
                .toList();
    }
}
