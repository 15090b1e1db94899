package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;

import java.util.List;

/** Reads past changes for a single watch. */
public final class Feeds {

    private Feeds() {}

    public static FeedPage page(
            KeyValueView view, WatchSelector filter, ChangeId from, int bytesMax, int rowsMax) {
        return view.changes(List.of(new FeedReader(filter, from)), bytesMax, rowsMax).getFirst();
    }
}
