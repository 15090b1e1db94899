package io.quorate.core.state.table;

import java.util.OptionalLong;

/**
 * A summary of the time marks that compaction by age uses. A mark pairs a log time with the newest
 * revision at that time.
 *
 * @param hasUnmarkedRevision whether a revision was made after the newest mark
 * @param oldest the log time of the oldest mark
 * @param newest the log time of the newest mark
 */
public record RevisionTimeMarks(
        boolean hasUnmarkedRevision, OptionalLong oldest, OptionalLong newest) {}
