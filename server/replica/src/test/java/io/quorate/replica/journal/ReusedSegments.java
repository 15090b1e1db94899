package io.quorate.replica.journal;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;

import java.io.IOException;
import java.util.List;

/** Makes a journal reuse its files, and tells whether it has. */
public final class ReusedSegments {

    /** The group whose entries fill the files in their earlier use. */
    static final GroupId EARLIER = new GroupId(2);

    private ReusedSegments() {}

    /**
     * Fills and releases segments, until the journal is at the beginning of a reused file and has
     * this many spares. Every batch has one entry, with a payload of the given size.
     */
    static void prepare(Journal journal, int spares, int payloadBytes) throws IOException {
        journal.limitSpares(spares);
        Bytes payload = Bytes.utf8("x".repeat(payloadBytes));
        long index = 0;
        for (int round = 0; round < 2; round++) {
            long last = journal.currentSegment() + spares;
            while (journal.currentSegment() < last) {
                var written =
                        new JournalRecord.Written(List.of(Entry.command(1, ++index, payload)));
                journal.write(List.of(new GroupAppend(EARLIER, List.of(written))));
            }
            journal.release(EARLIER, index);
        }
    }

    /** The names of the segments, oldest first. */
    static List<String> names(MemoryDisk disk) {
        return disk.list().stream()
                .map(Disk.Name::name)
                .filter(name -> name.endsWith(".journal"))
                .toList();
    }

    static boolean isReused(MemoryDisk disk, String name) throws IOException {
        return disk.rawBytes(name)[JournalFormat.SEGMENT_VERSION] == 3;
    }

    public static boolean isLastReused(MemoryDisk disk) throws IOException {
        return isReused(disk, names(disk).getLast());
    }
}
