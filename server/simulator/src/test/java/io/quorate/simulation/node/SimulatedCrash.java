package io.quorate.simulation.node;

/**
 * Thrown to crash a simulated process in the middle of its work. Nothing in production catches it.
 */
final class SimulatedCrash extends Error {

    private static final long serialVersionUID = 1L;

    SimulatedCrash() {
        super("the process ends", null, false, false);
    }
}
