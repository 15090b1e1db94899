package io.quorate.core;

/** A part of a machine that has work to do when time passes. */
public interface Timed {

    /** Does the work that is due. An early call does no harm. */
    void tick(long nowNanos);

    /** Sets the alarm to the next deadline. Called after every turn, so it must be cheap. */
    void arm(Alarm alarm);
}
