package io.quorate.core.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Share;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.Seal;
import io.quorate.core.command.ClusterVersion;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** What all parts of one member's machine share: its state, its time, and its effects. */
final class Site {

    /** How often background work runs, as long as there is any. */
    static final long BEAT_NANOS = 1_000_000_000;

    /** After this time an idempotent request is sent again. */
    static final long RESEND_NANOS = 200_000_000;

    /** The pause between two pages of local work, in which the loop serves clients. */
    static final long PAUSE_NANOS = 10_000_000;

    final NodeId self;
    final RingLimits limits;
    final Rows stored;
    final Agenda agenda = new Agenda();
    final Draft draft;
    final Neighbours neighbours;
    final Seal seal;

    private final List<RingEffect> effects = new ArrayList<>();
    private final Map<RingStatus.Count, Long> counts = new EnumMap<>(RingStatus.Count.class);
    private final Agenda.Timer nextBeat = agenda.timer();
    private final Consumer<Letter> toSelf;
    private final Runnable beat;
    private final Share held;
    private long lastId;
    private long heldBytes;
    private long wallMillis;
    private long waitedNanos;
    private int clusterVersion = ClusterVersion.WITH_GROUPS;
    private boolean hasRoom = true;

    Site(
            NodeId self,
            Ledger ledger,
            Rows stored,
            RingLimits limits,
            RingMemory memory,
            long seed,
            Consumer<Letter> toSelf,
            Runnable beat) {
        this.self = self;
        this.limits = limits;
        this.stored = stored;
        this.draft = new Draft(ledger, stored, limits, memory.unkept(), agenda, effects::add);
        this.neighbours = new Neighbours(self);
        this.seal = new Seal(ledger.ring());
        this.lastId = seed >>> 2;
        this.toSelf = toSelf;
        this.beat = beat;
        this.held = memory.held();
    }

    Ring ring() {
        return draft.ledger().ring();
    }

    boolean hasForcedRing() {
        return draft.shown().ring().edition() == ring().edition();
    }

    /** This holder's seat. */
    int seat() {
        return ring().seatOf(self).orElseThrow();
    }

    /** The other holders. */
    List<NodeId> peers() {
        return neighbours.others(ring().holders());
    }

    /** A change for the worse counts at once, and one for the better when it is synced. */
    Condition condition() {
        Condition drafted = draft.ledger().condition(self);
        Condition shown = draft.shown().condition(self);
        return drafted == Condition.SERVING || shown == Condition.DAMAGED ? shown : drafted;
    }

    boolean is(Condition condition) {
        return condition() == condition;
    }

    /** Whether it is a holder whose rows others may merge. */
    boolean isSound() {
        return !is(Condition.DAMAGED) && !is(Condition.OUTSIDE);
    }

    /** Whether it is a replica that can merge the rows of others now. */
    boolean takesRows() {
        return takesEdits() && (is(Condition.SERVING) || is(Condition.JOINING));
    }

    boolean takesEdits() {
        return hasRoom && !draft.isCongested();
    }

    /** Deletes free space, so they may use what a full disk has in reserve. */
    boolean hasRoomForDeletes() {
        return hasRoom || stored.hasRoomForDeletes();
    }

    /** Whether it is a replica that can merge a row that brings no new value. */
    boolean takesDeletes() {
        boolean isReplica = is(Condition.SERVING) || is(Condition.JOINING);
        return isReplica && !draft.isCongested() && hasRoomForDeletes();
    }

    boolean hasRoom() {
        return hasRoom;
    }

    void learn(RingInput.Room room) {
        hasRoom = room.isThere();
        stir();
    }

    void learn(RingInput.TurnBegins turn) {
        wallMillis = Math.max(0, turn.wallMillis());
        waitedNanos = turn.waitedNanos();
    }

    /**
     * What is left of the timeout of a write that this turn has taken in. A write that may have
     * waited for most of it has nothing left: it would only end as unknown.
     */
    long nanosLeftOf(long timeoutNanos) {
        return waitedNanos > timeoutNanos / 2 ? 0 : timeoutNanos - waitedNanos;
    }

    void learn(Surroundings.VersionIs version) {
        clusterVersion = version.clusterVersion();
    }

    /**
     * Whether this member may send and store what a {@link ClusterVersion} brought. It must read
     * that in any case: peers learn of a version at other times, and a restart forgets it briefly.
     */
    boolean hasVersion(int version) {
        return clusterVersion >= version;
    }

    long wallMillis() {
        return wallMillis;
    }

    /** Counts memory that open requests take, or give back if the number is negative. */
    void hold(long bytes) {
        heldBytes += bytes;
        held.hold(heldBytes);
    }

    boolean holdsTooMuch() {
        return heldBytes > held.room();
    }

    /** Works on the first of some items, until that has read a page's worth of stored rows. */
    <T> void forAPage(Iterable<T> items, Consumer<T> work) {
        long end = stored.bytesRead() + limits.pageBytes();
        for (T item : items) {
            if (stored.bytesRead() > end) return;
            work.accept(item);
        }
    }

    long nextId() {
        return ++lastId;
    }

    /** Schedules one more tick. An idle ring has none. */
    void stir() {
        long now = agenda.nowNanos();
        if (!nextBeat.isSet()) nextBeat.set(Alarm.nextBeat(now, BEAT_NANOS) - now, beat);
    }

    /** Sends to any member, including this one. */
    void send(NodeId to, Message message) {
        var letter = new Letter(ring().edition(), message);
        if (to.equals(self)) agenda.soon(() -> toSelf.accept(letter));
        else emit(new RingEffect.Send(to, letter));
    }

    void note(String sentence) {
        emit(new RingEffect.Note(sentence));
    }

    void emit(RingEffect effect) {
        effects.add(effect);
    }

    List<RingEffect> takeEffects() {
        List<RingEffect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    void count(RingStatus.Count what) {
        counts.merge(what, 1L, Long::sum);
    }

    Map<RingStatus.Count, Long> counts() {
        return counts;
    }
}
