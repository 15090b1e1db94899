package io.quorate.client;

import java.util.List;

/** An update that a {@link CoalescingWatch} delivers. */
public sealed interface CoalescedUpdate {

    /** Changes, or a progress notification, as an ordinary watch delivers them. */
    record Changed(WatchUpdate update) implements CoalescedUpdate {}

    /**
     * A page of the state of all watched keys at one revision, in key order. The state replaces
     * changes that a compaction removed, and everything that the watch delivered before. A key that
     * is on none of the pages does not exist at that revision. All later updates are newer.
     *
     * @param node the id of the member that served the page
     * @param first whether it is the first page; a partly delivered state may start over
     * @param last whether it is the last page
     */
    record State(String node, long revision, List<KeyValue> kvs, boolean first, boolean last)
            implements CoalescedUpdate {}
}
