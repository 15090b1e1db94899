package io.quorate.simulation.workload;

/** A workload, which sends requests until it is stopped. */
public interface Participant {

    void begin();

    /** It begins nothing more. */
    void stop();

    /** Whether nothing that it asked for is in progress. */
    boolean isIdle();
}
