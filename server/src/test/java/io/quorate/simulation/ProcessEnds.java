package io.quorate.simulation;

/** Thrown to crash a simulated process in the middle of its work. Nothing in production catches it. */
final class ProcessEnds extends Error {

    private static final long serialVersionUID = 1L;

    ProcessEnds() {
        super("the process ends", null, false, false);
    }
}
