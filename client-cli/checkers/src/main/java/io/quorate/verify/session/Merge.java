package io.quorate.verify.session;

/**
 * One session was merged into another, whose later operations come after both.
 *
 * @param into the number of the session that continues
 * @param from the number of the session that was merged into it
 * @param event when, as a position in the order of all events of the history
 */
public record Merge(long into, long from, long event) {}
