package io.quorate.replica.journal;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;

import java.util.List;

/** Receives the journal's results. Methods run on the journal's thread, and must only enqueue. */
public interface JournalResponses {

    /** A group's writes up to this sequence number are fsynced. One call may cover many writes. */
    void persisted(GroupId group, long ticket);

    /** The response to a fetch; empty if the journal lacks the first requested entry. */
    void fetched(GroupId group, long ticket, List<Entry> entries);

    /**
     * Reports which of a group's entries keep full segments from being deleted. Called at startup
     * and at each new segment.
     */
    void backlog(GroupId group, SegmentBacklog backlog);

    /** Reports that the disk is too full for the next segment, or that it has space again. */
    void spaceChanged(boolean hasSpace);
}
