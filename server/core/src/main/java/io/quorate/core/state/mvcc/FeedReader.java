package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;

/** One watch's request for past changes, from the first one that it has not yet seen. */
public record FeedReader(WatchSelector filter, ChangeId from) {}
