package io.quorate.simulation.fault;

import io.quorate.replica.Scheduler;

/**
 * Schedules the healing of faults. Each has its own end while the faults last; once they are over
 * nothing more changes by itself, and the {@code FinalPhase} decides what is healed.
 */
public final class FaultHealer {

    private final Scheduler scheduler;
    private boolean areFaultsOver;

    public FaultHealer(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public boolean areFaultsOver() {
        return areFaultsOver;
    }

    public void endFaults() {
        areFaultsOver = true;
    }

    /** Does something after a time, unless the faults are over then. */
    public void after(long nanos, Runnable heal) {
        scheduler.after(
                nanos,
                () -> {
                    if (!areFaultsOver) heal.run();
                });
    }
}
