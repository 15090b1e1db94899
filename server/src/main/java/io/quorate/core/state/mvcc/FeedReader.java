package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;

/**
 * One watch's request for a page of past changes.
 *
 * @param from the first change that the watch has neither received nor skipped
 */
public record FeedReader(WatchSelector filter, ChangeId from) {}
