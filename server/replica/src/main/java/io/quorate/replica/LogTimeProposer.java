package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a leader proposes a timestamp entry. Such entries advance the log time, the
 * replicated clock by which leases and TTLs expire. One is proposed right before time-dependent
 * commands, and when a deadline passes.
 */
final class LogTimeProposer {

    /**
     * How old the log time may get while a key or lease has a time to live. A backup and a new
     * leader know only the log time, so they give each of those this much more at most.
     */
    private static final long AGE_NANOS_MAX = 3_000_000_000L;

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

    /**
     * Keeps a process pause from counting toward lease expiry: the replicated clock resumes at the
     * next {@link #update}, from the time last recorded in the state.
     */
    void skipPause() {
        time.reset();
    }

    /** Runs the replicated lease clock while this node leads, and stops it otherwise. */
    void update(long nowNanos) {
        boolean hasAll = engineView.leads() && state.applied().term() == engineView.round();
        if (hasAll && !isPaused) time.leads(engineView.round(), nowNanos, state.time());
        else time.reset();
    }

    /**
     * From cluster version 2 on, flags a write so that all members apply it by that version's
     * rules. A write that has the same result in versions 1 and 2 is returned unchanged.
     */
    ReplicaInput.Write forClusterVersion(ReplicaInput.Write write) {
        if (!CommandCodec.hasNewerRules(write.command())) return write;
        Bytes command = CommandCodec.byRulesOf(state.clusterVersion(), write.command());
        return new ReplicaInput.Write(command, write.callback());
    }

    /** The current value of the replicated lease clock, if this node leads and knows it. */
    OptionalLong at(long nowNanos) {
        return time.at(nowNanos);
    }

    /** Encodes a command with the replicated clock's current time. Throws if that is unknown. */
    Bytes timestamp(long nowNanos) {
        long now = time.at(nowNanos).orElseThrow();
        return CommandCodec.encode(
                state.clusterVersion() < 2
                        ? new Command.Clock(now)
                        : new Command.ExpireLeases(now));
    }

    /**
     * How long until the leader must propose an entry with the current time, so that the next
     * deadline, such as a lease's expiry, takes effect. Long.MAX_VALUE if none is scheduled.
     */
    long nanosUntilDue(long nowNanos) {
        OptionalLong now = time.at(nowNanos);
        if (isInFlight || now.isEmpty()) return Long.MAX_VALUE;
        OptionalLong deadline = state.nextDeadline();
        if (state.hasRunningTimesToLive())
            deadline =
                    OptionalLong.of(
                            Math.min(
                                    deadline.orElse(Long.MAX_VALUE), state.time() + AGE_NANOS_MAX));
        return deadline.isPresent() ? deadline.getAsLong() - now.getAsLong() : Long.MAX_VALUE;
    }

    /**
     * The command that advances the replicated clock, if a deadline such as a lease's expiry has
     * passed. Empty while an earlier such command is in flight.
     */
    Optional<Bytes> due(long nowNanos) {
        if (nanosUntilDue(nowNanos) > 0) return Optional.empty();
        isInFlight = true;
        return Optional.of(timestamp(nowNanos));
    }

    /** Records that the command from {@link #due} was applied, or that its outcome is unknown. */
    void finished() {
        isInFlight = false;
    }
}
