package io.quorate.core.state.table;

import java.util.OptionalLong;

/**
 * A summary of the time marks, which compaction by age uses. A mark pairs a log time (the
 * replicated clock) with the newest revision at that time. {@code oldest} and {@code newest} are
 * the times of the first and the last mark.
 */
public record RevisionTimeMarks(
        boolean hasUnmarkedRevision, OptionalLong oldest, OptionalLong newest) {}
