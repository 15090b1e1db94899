package io.quorate.core;

/** A part of a state machine that has timers. */
public interface Timed {

    /** Does the work that is due. An early call does no harm. */
    void tick(long nowNanos);

    /** Adds this object's next deadline to the alarm. Called very often, so it must be cheap. */
    void arm(Alarm alarm);
}
