package io.quorate.client;

import java.util.List;

/** An update that a {@link CoalescingWatch} delivers. */
public sealed interface CoalescedUpdate {

    /** Changes, or a progress notification, as an ordinary watch delivers them. */
    record Changed(WatchUpdate update) implements CoalescedUpdate {}

    /**
     * One page of a full read of the watched keys at one revision, in key order. The watch sends
     * such a read when a compaction has removed changes that it needed. Together the pages replace
     * all earlier updates: a key that is on none of them does not exist. All later updates are
     * newer.
     *
     * @param node the id of the member that served the page
     * @param first whether it is the first page; the read may start over before its last page
     * @param last whether it is the last page
     */
    record State(String node, long revision, List<KeyValue> kvs, boolean first, boolean last)
            implements CoalescedUpdate {}
}
