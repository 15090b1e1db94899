package io.quorate.core.state.table;

import java.util.OptionalLong;

/**
 * Says for which revisions the state knows an age, for compaction by age. A mark pairs a log time
 * with the newest revision at that time.
 *
 * @param hasUnmarkedRevision whether a revision was made after the newest mark
 * @param oldest the time of the log of the oldest mark
 * @param newest the time of the log of the newest mark
 */
public record RevisionTimeMarks(
        boolean hasUnmarkedRevision, OptionalLong oldest, OptionalLong newest) {}
