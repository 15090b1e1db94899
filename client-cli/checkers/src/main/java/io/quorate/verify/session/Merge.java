package io.quorate.verify.session;

/**
 * The merge of one session into another. Later operations of the continuing session are ordered
 * after the earlier operations of both sessions.
 *
 * @param into the number of the session that continues
 * @param from the number of the session that was merged into it
 * @param event when the merge happened, as a position in the order of all events of the history
 */
public record Merge(long into, long from, long event) {}
