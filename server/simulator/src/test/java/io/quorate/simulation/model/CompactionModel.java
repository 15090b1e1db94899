package io.quorate.simulation.model;

import io.quorate.core.command.Command;

import java.util.ArrayList;
import java.util.List;

/** The reference model of compaction: how much history the committed commands leave. */
final class CompactionModel {

    private record Mark(long nanos, long revision) {}

    private final List<Mark> marks = new ArrayList<>();
    private long floor;

    /** The first revision that can be read. */
    long floor() {
        return floor;
    }

    void compact(Command.Compact compact, long newest) {
        if (compact.revision() <= newest) floor = Math.max(floor, compact.revision());
    }

    /** What stood so long ago that it was marked then is old enough. */
    void compact(Command.CompactOlder older, long nowNanos, long newest) {
        for (Mark mark : marks) {
            boolean isOld = nowNanos - mark.nanos() >= older.retentionNanos();
            if (isOld) floor = Math.max(floor, mark.revision());
        }
        marks.add(new Mark(nowNanos, newest));
    }
}
