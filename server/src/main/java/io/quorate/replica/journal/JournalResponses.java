package io.quorate.replica.journal;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;

import java.util.List;

/**
 * Receives the results of a journal's work. It is called where the work runs, so it must only post
 * them.
 */
public interface JournalResponses {

    /** Everything of a group up to a ticket is durable. Tickets in between are not named. */
    void persisted(GroupId group, long ticket);

    /** The response to a fetch; empty if the first entry wanted is not held. */
    void fetched(GroupId group, long ticket, List<Entry> entries);

    /** A group has entries in full segments. Called at startup, and again with each new segment. */
    void backlog(GroupId group, SegmentBacklog backlog);

    /** Reports a change in whether the next segment could be prepared. At first there is space. */
    void spaceChanged(boolean hasSpace);
}
