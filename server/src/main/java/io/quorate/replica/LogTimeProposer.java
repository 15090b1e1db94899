package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a leader proposes a timestamp entry, which advances the log time and so drives lease
 * and TTL expiry: right before time-dependent commands, and when a deadline passes that no other
 * entry would trigger.
 */
final class LogTimeProposer {

    /** Makes a write that no client has requested. */
    interface InternalWrites {

        /**
         * @param onDone called when the write is applied or its outcome is unknown
         */
        ReplicaInput.Write of(Bytes command, Runnable onDone);
    }

    private final EngineView engineView;
    private final KeyValueMachine state;
    private final LogTime time = new LogTime();
    private boolean isInFlight;
    private boolean isPaused;

    LogTimeProposer(EngineView engineView, KeyValueMachine state) {
        this.engineView = engineView;
        this.state = state;
    }

    /**
     * Pauses the replicated clock while this node is fenced (serves only eventual reads), because
     * no client can renew a lease then.
     */
    void setPaused(boolean isFenced) {
        isPaused = isFenced;
    }

    /** Excludes a process pause from the log time, which resumes from the last {@link #update}. */
    void skipPause() {
        time.reset();
    }

    /** Starts, advances or resets the log time, depending on whether this node leads. */
    void update(long nowNanos) {
        boolean hasAll = engineView.leads() && state.applied().term() == engineView.round();
        if (hasAll && !isPaused) time.leads(engineView.round(), nowNanos, state.time());
        else time.reset();
    }

    /**
     * Refuses a time-dependent write if this node does not know the log time. The client must then
     * retry later, or at another leader.
     */
    Optional<Failure> whyNotTimed(long nowNanos) {
        return at(nowNanos).isPresent() ? Optional.empty() : Optional.of(notReady());
    }

    /** The failure that makes a client try again later, or at another leader. */
    Failure notReady() {
        return new Failure.NotLeader(otherLeader());
    }

    /**
     * Creates the timestamp entry that precedes time-dependent commands. The log time must be
     * known.
     */
    ReplicaInput.Write now(long nowNanos, InternalWrites internal) {
        return internal.of(command(nowNanos), () -> {});
    }

    /** Re-encodes a write for the cluster version, so that all members apply it the same way. */
    ReplicaInput.Write forClusterVersion(ReplicaInput.Write write) {
        if (!CommandCodec.hasNewerRules(write.command())) return write;
        Bytes command = CommandCodec.byRulesOf(state.clusterVersion(), write.command());
        return new ReplicaInput.Write(command, write.callback());
    }

    /** The time of the log, if this node leads and knows it. */
    OptionalLong at(long nowNanos) {
        return time.at(nowNanos);
    }

    private Optional<NodeId> otherLeader() {
        return engineView.leads() ? Optional.empty() : engineView.leader();
    }

    private Bytes command(long nowNanos) {
        long now = time.at(nowNanos).orElseThrow();
        return CommandCodec.encode(
                state.clusterVersion() < 2
                        ? new Command.Clock(now)
                        : new Command.ExpireLeases(now));
    }

    /** Whether a deadline has passed, and no timestamp entry is in flight. */
    boolean isDue(long nowNanos) {
        return nanosUntilDue(nowNanos) <= 0;
    }

    /**
     * How long until {@link #isDue}; the highest possible value if time alone cannot make it true.
     */
    long nanosUntilDue(long nowNanos) {
        OptionalLong now = time.at(nowNanos);
        if (isInFlight || now.isEmpty()) return Long.MAX_VALUE;
        OptionalLong deadline = state.nextDeadline();
        return deadline.isPresent() ? deadline.getAsLong() - now.getAsLong() : Long.MAX_VALUE;
    }

    /** Creates the timestamp entry for a passed deadline. Only one is in flight at a time. */
    ReplicaInput.Write dueEntry(long nowNanos, InternalWrites internal) {
        isInFlight = true;
        return internal.of(command(nowNanos), () -> isInFlight = false);
    }
}
