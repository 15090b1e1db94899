package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;

import java.util.List;

/**
 * A page of changes, in the order in which they were made.
 *
 * @param events the requested events of the page
 * @param next the first change after the page
 */
public record FeedPage(List<KeyEvent> events, ChangeId next) {}
