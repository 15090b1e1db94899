package io.quorate.simulation.world;

import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.Scheduler;
import io.quorate.simulation.SwarmConfig;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One direction between two nodes. As a stream it is like a connection: in order, nothing missing,
 * until it is reset, which loses what was on its way and tells the receiver. Otherwise each message
 * travels alone and may be lost, repeated and overtaken, at any age and across restarts, which is
 * all that an engine may count on.
 */
public final class SimulatedLink {

    /** What a cut link holds at most, in frames; a sender's buffer is bounded too. */
    private static final int HELD_MAX = 500;

    /** A good link's delay. */
    private static final long GOOD_DELAY_NANOS = 200_000;

    /** A message that waits so long for others may miss a heartbeat's time. */
    private static final long CONGESTED_NANOS = 20_000_000;

    /** Who is at both ends. */
    record Ends(
            int from,
            int to,
            SimulatedNetwork.Receiver sender,
            SimulatedNetwork.Receiver receiver) {}

    private record Frame(List<GroupMessage> messages, int senderLife, int receiverLife) {}

    private final Ends ends;
    private final SplittableRandom random;
    private final Scheduler scheduler;
    private final Trace trace;
    private final CoverageCounts counts;
    private final boolean holds;
    private final long bytesPerSecond;
    private final ArrayDeque<Frame> held = new ArrayDeque<>();

    private boolean isStream;
    private long delayMeanNanos;
    private double loss;
    private double repeat;
    private int cuts;
    private int connection;
    private int drops;
    private long lastArrivalNanos;

    /** When the last byte that it has taken leaves. */
    private long busyUntilNanos;

    private final boolean usuallyStream;
    private final long usualDelayNanos;
    private final double usualLoss;
    private final double usualRepeat;

    SimulatedLink(
            Ends ends,
            SwarmConfig.Network mix,
            SplittableRandom random,
            Scheduler scheduler,
            Trace trace,
            CoverageCounts counts) {
        this.ends = ends;
        this.random = random;
        this.scheduler = scheduler;
        this.trace = trace;
        this.counts = counts;
        this.holds = mix.holds();
        bytesPerSecond = mix.bytesPerSecond();
        usuallyStream = mix.isStream();
        usualDelayNanos = mix.delayMeanNanos();
        usualLoss = mix.loss();
        usualRepeat = mix.repeat();
        calm();
    }

    boolean isCut() {
        return cuts > 0;
    }

    void cut() {
        cuts++;
    }

    /** Takes one cut back. What was held goes on its way when the last one is gone. */
    void heal() {
        cuts = Math.max(0, cuts - 1);
        if (cuts > 0 || held.isEmpty()) return;
        counts.hit(Situation.MESSAGES_HELD_AND_DELIVERED);
        while (!held.isEmpty()) travel(held.poll());
    }

    /** Messages travel alone for a while, and badly. */
    public void disturb(double itsLoss, double itsRepeat, long delayNanos) {
        isStream = false;
        loss = itsLoss;
        repeat = itsRepeat;
        delayMeanNanos = delayNanos;
    }

    /** The link is again what the run drew. */
    public void calm() {
        isStream = usuallyStream;
        delayMeanNanos = usualDelayNanos;
        loss = usualLoss;
        repeat = usualRepeat;
    }

    /** No cut, no loss, a short delay. The bandwidth stays. */
    void healAll() {
        isStream = true;
        loss = 0;
        repeat = 0;
        delayMeanNanos = GOOD_DELAY_NANOS;
        cuts = Math.min(cuts, 1);
        heal();
    }

    /** The connection breaks: what is on its way is lost, the receiver is told if it can be. */
    public void reset() {
        connection++;
        held.clear();
        busyUntilNanos = 0;
        lastArrivalNanos = 0;
        if (isCut()) return;
        int life = ends.receiver().life();
        scheduler.after(
                delay(),
                () -> {
                    if (ends.receiver().life() != life) return;
                    trace.event(scheduler.nowNanos(), "closed", ends.to(), ends.from(), ends);
                    ends.receiver().closed(ends.from());
                });
    }

    /** The messages that travel alone are lost too. */
    void dropAll() {
        drops++;
    }

    /** Takes what leaves for the receiver at once. */
    void send(List<GroupMessage> messages) {
        if (isStream) {
            sendTogether(messages);
        } else {
            for (GroupMessage message : messages) sendAlone(message);
        }
    }

    private void sendTogether(List<GroupMessage> messages) {
        var frame = new Frame(messages, ends.sender().life(), ends.receiver().life());
        if (!isCut()) {
            travel(frame);
        } else if (holds && held.size() < HELD_MAX) {
            held.add(frame);
        } else {
            counts.hit(Situation.MESSAGE_LOST);
        }
    }

    private void travel(Frame frame) {
        long arrival = Math.max(departure(frame.messages()) + delay(), lastArrivalNanos);
        lastArrivalNanos = arrival;
        int itsConnection = connection;
        scheduler.at(
                arrival,
                () -> {
                    boolean isSame =
                            connection == itsConnection
                                    && ends.receiver().life() == frame.receiverLife();
                    if (isSame) arrive(frame.messages());
                    else counts.hit(Situation.MESSAGE_LOST);
                });
    }

    /** When the last byte of some messages leaves, behind all that was sent before. */
    private long departure(List<GroupMessage> messages) {
        long bytes = 0;
        for (GroupMessage each : messages) bytes += each.message().bytes();
        long now = scheduler.nowNanos();
        if (busyUntilNanos - now > CONGESTED_NANOS) counts.hit(Situation.LINK_CONGESTED);
        busyUntilNanos = Math.max(busyUntilNanos, now) + bytes * 1_000_000_000 / bytesPerSecond;
        return busyUntilNanos;
    }

    private void sendAlone(GroupMessage message) {
        if (isCut() || random.nextDouble() < loss) {
            counts.hit(Situation.MESSAGE_LOST);
            return;
        }
        List<GroupMessage> alone = List.of(message);
        int dropsBefore = drops;
        long arrival = departure(alone) + delay();
        if (arrival < lastArrivalNanos) counts.hit(Situation.MESSAGE_OVERTAKEN);
        lastArrivalNanos = Math.max(arrival, lastArrivalNanos);
        scheduler.at(arrival, () -> arriveUnlessCut(alone, dropsBefore));
        // The protocol of rings counts on links that repeat nothing.
        if (random.nextDouble() < repeat && !(message.message() instanceof RingEnvelope)) {
            counts.hit(Situation.MESSAGE_REPEATED);
            scheduler.after(3 * delay() + delay(), () -> arriveUnlessCut(alone, dropsBefore));
        }
    }

    private void arriveUnlessCut(List<GroupMessage> messages, int dropsBefore) {
        if (isCut() || drops != dropsBefore) counts.hit(Situation.MESSAGE_LOST);
        else arrive(messages);
    }

    private void arrive(List<GroupMessage> messages) {
        trace.event(
                scheduler.nowNanos(),
                "receives",
                ends.to(),
                fingerprint(messages),
                trace.isPrinting() ? from(messages) : messages);
        for (int i = 0; i < messages.size(); i++) {
            ends.receiver().received(ends.from(), messages.get(i));
        }
    }

    private List<Object> from(List<GroupMessage> messages) {
        List<Object> said = new ArrayList<>();
        said.add("from n" + (ends.from() + 1));
        said.addAll(messages);
        return said;
    }

    private long fingerprint(List<GroupMessage> messages) {
        long sum = ends.from();
        for (int i = 0; i < messages.size(); i++) {
            PeerMessage message = messages.get(i).message();
            sum = 31 * sum + message.bytes();
            sum = 31 * sum + message.getClass().getSimpleName().hashCode();
        }
        return sum;
    }

    private long delay() {
        return delayMeanNanos / 10 + Randomness.exponential(random, delayMeanNanos);
    }
}
