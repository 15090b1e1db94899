package io.quorate.core.state.table;

import java.util.OptionalLong;

/**
 * A summary of the marks that compaction by age uses. A mark pairs a log time with the newest
 * revision at that time. {@code oldest} and {@code newest} are log times of marks.
 */
public record RevisionTimeMarks(
        boolean hasUnmarkedRevision, OptionalLong oldest, OptionalLong newest) {}
