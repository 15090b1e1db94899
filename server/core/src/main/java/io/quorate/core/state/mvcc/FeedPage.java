package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;

import java.util.List;

/** A page of a watch's past events, in order, and the first change after the page. */
public record FeedPage(List<KeyEvent> events, ChangeId next) {}
