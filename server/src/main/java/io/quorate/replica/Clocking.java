package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.Bearings;
import io.quorate.core.state.KeyValueMachine;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a leader proposes an entry with the log time, which drives lease and TTL expiry: right before commands that depend on the time, and when a deadline is due that no other entry would trigger.
 */
final class Clocking {

    /** Makes a write that no client has requested. */
    interface Own {

        /**
         * @param over called when the write is applied or its outcome is unknown
         */
        Arrival.Write of(Bytes command, Runnable over);
    }

    private final Bearings bearings;
    private final KeyValueMachine state;
    private final LogTime time = new LogTime();
    private boolean isUnderWay;

    Clocking(Bearings bearings, KeyValueMachine state) {
        this.bearings = bearings;
        this.state = state;
    }

    /** Starts, advances or resets the log time, depending on whether this node leads. */
    void look(long nowNanos) {
        boolean hasAll = bearings.leads() && state.applied().term() == bearings.round();
        if (hasAll) time.leads(bearings.round(), nowNanos, state.time());
        else time.forget();
    }

    /**
     * Why a write that depends on the time cannot be proposed now. If this node does not know the
     * time of the log, the client has to try again later, or at another leader.
     */
    Optional<Failure> whyNotTimed(long nowNanos) {
        return at(nowNanos).isPresent()
                ? Optional.empty()
                : Optional.of(new Failure.NotLeader(otherLeader()));
    }

    /**
     * Makes the entry with the current time, which goes right before commands that depend on it.
     * Only for a node that knows the time.
     */
    Arrival.Write now(long nowNanos, Own own) {
        return own.of(command(nowNanos), () -> {});
    }

    /** Adapts a write to the newest rules that all members support. */
    Arrival.Write asUnderstood(Arrival.Write write) {
        if (!CommandCodec.hasNewerRules(write.command())) return write;
        Bytes command = CommandCodec.byRulesOf(state.clusterVersion(), write.command());
        return new Arrival.Write(command, write.answer());
    }

    /** The time of the log, if this node leads and knows it. */
    OptionalLong at(long nowNanos) {
        return time.at(nowNanos);
    }

    private Optional<NodeId> otherLeader() {
        return bearings.leads() ? Optional.empty() : bearings.leader();
    }

    private Bytes command(long nowNanos) {
        long now = time.at(nowNanos).orElseThrow();
        return CommandCodec.encode(
                state.clusterVersion() < 2 ? new Command.Clock(now) : new Command.EndDue(now));
    }

    /** Whether something is due, and no entry with the time is in flight. */
    boolean isDue(long nowNanos) {
        return nanosUntilDue(nowNanos) <= 0;
    }

    /**
     * How long until {@link #isDue}; the highest possible value if time alone cannot make it true.
     */
    long nanosUntilDue(long nowNanos) {
        OptionalLong now = time.at(nowNanos);
        if (isUnderWay || now.isEmpty()) return Long.MAX_VALUE;
        OptionalLong deadline = state.nextDeadline();
        return deadline.isPresent() ? deadline.getAsLong() - now.getAsLong() : Long.MAX_VALUE;
    }

    /**
     * Makes the entry with the time because something is due. No other follows until it is applied.
     */
    Arrival.Write whenDue(long nowNanos, Own own) {
        isUnderWay = true;
        return own.of(command(nowNanos), () -> isUnderWay = false);
    }
}
