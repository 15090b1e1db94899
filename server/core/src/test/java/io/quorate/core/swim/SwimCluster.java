package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/** Simulated members, numbered from 0. They get ticks only at their wake times. */
final class SwimCluster {

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    static final long PERIOD = 200 * MILLI;

    /** Clocks overflow during each run. */
    private static final long CLOCK_ZERO = Long.MAX_VALUE - 6 * SECOND;

    /** Says which messages never arrive. */
    interface Cut {
        boolean drops(int from, int to, SwimTransport transport);
    }

    record LivenessChange(long nanos, int by, int of, MemberLiveness verdict) {}

    private record Due(long nanos, long number, Runnable action) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return Long.signum(nanos == other.nanos ? number - other.number : nanos - other.nanos);
        }
    }

    private final class SimulatedMember {
        private final int number;
        private final Swim swim;
        private long alarm = -1;
        private long pausedUntil;
        private long killedNanos = Long.MAX_VALUE;

        SimulatedMember(int number) {
            this.number = number;
            this.swim = new Swim(ids.get(number), PERIOD, random.split());
        }

        /** After a pause the timer comes before the messages, which is the worse order. */
        void take(SwimInput input) {
            if (now >= killedNanos) return;
            if (now < pausedUntil) {
                at(pausedUntil + (input instanceof SwimInput.Tick ? 0 : MILLI), () -> take(input));
                return;
            }
            for (SwimEffect effect : swim.step(CLOCK_ZERO + now, input)) {
                switch (effect) {
                    case SwimEffect.Send send -> send(number, send);
                    case SwimEffect.LivenessChanged judged ->
                            changes.add(
                                    new LivenessChange(
                                            now,
                                            number,
                                            numbers.get(judged.member()),
                                            judged.now()));
                }
            }
            long wake = swim.wakeNanos() - CLOCK_ZERO;
            if (wake == alarm && wake > now) return;
            alarm = wake;
            at(
                    wake,
                    () -> {
                        if (wake == alarm) take(new SwimInput.Tick(activePeers()));
                    });
        }
    }

    final List<LivenessChange> changes = new ArrayList<>();
    Cut cut = (_, _, _) -> false;

    /** The share of messages that are lost, on the links too. */
    double loss;

    /** How late a member reads its messages, beyond the network's 0.1 to 5 ms. */
    IntToLongFunction lagNanos = _ -> 0;

    /** Whether all members exchange heartbeats. */
    boolean hasHeartbeats;

    long now;
    long messages;

    private final SplittableRandom random;
    private final List<NodeId> ids = new ArrayList<>();
    private final Map<NodeId, Integer> numbers = new LinkedHashMap<>();
    private final SimulatedMember[] all;
    private final PriorityQueue<Due> schedule = new PriorityQueue<>();
    private long planned;

    /** Members that have run for some seconds without faults. */
    SwimCluster(int members, long seed) {
        random = new SplittableRandom(seed);
        all = new SimulatedMember[members];
        for (int i = 0; i < members; i++) {
            ids.add(new NodeId("n" + i));
            numbers.put(ids.get(i), i);
        }
        for (int i = 0; i < members; i++) start(i);
        run(3 * SECOND + random.nextLong(SECOND));
        changes.clear();
    }

    /** Starts a member that remembers nothing. */
    void start(int member) {
        all[member] = new SimulatedMember(member);
        var others = new ArrayList<>(ids);
        others.remove(member);
        at(now + random.nextLong(PERIOD), () -> all[member].take(new SwimInput.Peers(others)));
    }

    /** Gives each member the acks that it gets when its links open. They show that UDP works. */
    void link() {
        for (SimulatedMember each : all) {
            NodeId self = ids.get(each.number);
            for (NodeId peer : ids) {
                var ack =
                        new SwimMessage(
                                peer,
                                self,
                                SwimMessage.Kind.ACK,
                                new Probe(self, peer, 0),
                                List.of());
                each.take(new SwimInput.Received(ack, SwimTransport.DATAGRAM));
            }
        }
        run(PERIOD);
        changes.clear();
    }

    void kill(int member) {
        all[member].killedNanos = now;
    }

    void pause(int member, long nanos) {
        all[member].pausedUntil = now + nanos;
    }

    void run(long nanos) {
        long end = now + nanos;
        while (schedule.element().nanos() <= end) {
            now = schedule.element().nanos();
            schedule.remove().action().run();
        }
        now = end;
    }

    SwimStatus status(int member) {
        return all[member].swim.status();
    }

    List<LivenessChange> all(MemberLiveness verdict) {
        return changes.stream().filter(each -> each.verdict() == verdict).toList();
    }

    boolean areAllAlive() {
        return Stream.of(all)
                .allMatch(each ->
                        each.swim.status().all(MemberLiveness.ALIVE).size() == all.length - 1);
    }

    private List<NodeId> activePeers() {
        if (!hasHeartbeats) return List.of();
        return Stream.of(all)
                .filter(each -> now - PERIOD / 2 < each.killedNanos)
                .map(each -> ids.get(each.number))
                .toList();
    }

    private void send(int from, SwimEffect.Send send) {
        messages++;
        int to = numbers.get(send.message().to());
        if (cut.drops(from, to, send.transport()) || random.nextDouble() < loss) return;
        long delay = random.nextLong(MILLI / 10, 5 * MILLI) + lagNanos.applyAsLong(to);
        at(
                now + delay,
                () -> all[to].take(new SwimInput.Received(send.message(), send.transport())));
    }

    private void at(long nanos, Runnable action) {
        schedule.add(new Due(nanos, planned++, action));
    }
}
