package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.paxos.message.PaxosMessage;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** What all roles of one node share: its id, its settings, its clock, and the buffer of effects. */
final class PaxosContext {

    final NodeId self;
    final PaxosConfig config;
    final PaxosConfig.Bounds bounds;
    final LogMemory memory;

    /** The nodes that are reported as unhealthy, and so should not lead. */
    SortedSet<NodeId> unhealthy = new TreeSet<>();

    /** Extra time after the election timeout before a peer's silence counts as a failure. */
    long slackNanos;

    /** Whether all members understand leadership checks. */
    boolean allowsLeadershipChecks;

    private List<Effect> effects = new ArrayList<>();
    private long nowNanos;
    private long lastFetch;

    PaxosContext(NodeId self, PaxosConfig config, LogMemory memory) {
        this.self = self;
        this.config = config;
        this.bounds = config.bounds();
        this.memory = memory;
    }

    long nowNanos() {
        return nowNanos;
    }

    void advanceTo(long nanos) {
        nowNanos = nanos;
    }

    boolean isDue(long nanos) {
        return nowNanos - nanos >= 0;
    }

    /** Whether less than the failure timeout has passed since this time. */
    boolean isRecent(long nanos) {
        return !isDue(nanos + failureTimeoutNanos());
    }

    /** How long a peer or the disk may be silent before that counts as a failure. */
    long failureTimeoutNanos() {
        return config.timeoutNanos() + slackNanos;
    }

    long inTimeouts(int count) {
        return nowNanos + count * config.timeoutNanos();
    }

    /** The next heartbeat time after {@code nanos}. All groups of a node use the same times. */
    long heartbeatAfter(long nanos) {
        return Alarm.nextMultiple(nanos, config.heartbeatNanos());
    }

    /** Caps {@code bytes} at this group's current share of the memory for unapplied entries. */
    long withinShare(long bytes) {
        return Math.min(bytes, memory.unapplied().capacity());
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    void note(Event event) {
        emit(new Effect.Note(event));
    }

    void send(NodeId to, PaxosMessage message) {
        emit(new Effect.Send(to, message));
    }

    /** Starts reading values from the journal. Returns the id of the response, never 0. */
    long fetch(long first, long last, int bytesMax) {
        emit(new Effect.FetchEntries(++lastFetch, first, last, bytesMax));
        return lastFetch;
    }

    /** Returns the effects of this step, and clears the buffer. */
    List<Effect> drain() {
        if (effects.isEmpty()) return List.of();
        List<Effect> drained = effects;
        effects = new ArrayList<>();
        return drained;
    }
}
