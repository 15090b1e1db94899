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
 * Decides when a leader writes the time into its log: right before commands that depend on it, and
 * when something is due that no other entry brings about.
 */
final class Clocking {

    /** Makes a write that no client has asked for. */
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

    /** Updates what this knows about the replica. */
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

    /** Adapts a write to the newest rules that all members understand. */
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

    /** Whether something is due, and no entry with the time is under way. */
    boolean isDue(long nowNanos) {
        return nanosUntilDue(nowNanos) <= 0;
    }

    /**
     * How long until {@link #isDue}; the highest possible value if time alone does not bring that.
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
