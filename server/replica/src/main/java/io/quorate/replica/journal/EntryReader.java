package io.quorate.replica.journal;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads log entries back from the journal's segments, at the positions that the index gives. */
final class EntryReader {

    private final BatchReader reader = new BatchReader();

    /**
     * Reads a group's entries up to the first gap; none if the first entry is missing. {@code
     * bytesMax} limits their {@link Entry#bytes}, but a single entry may be larger.
     */
    List<Entry> read(GroupId group, GroupIndex log, long from, long to, long bytesMax)
            throws IOException, JournalCorruptException {
        List<Entry> entries = new ArrayList<>();
        long next = from;
        long left = bytesMax;
        while (next <= to && left >= 0) {
            Extent extent = log.at(next);
            if (extent == null || extent.first > next) break;
            left = read(group, extent, next, to, left, entries);
            next = extent.last + 1;
        }
        return entries;
    }

    /** Whether the journal has an entry with exactly this index and term. */
    boolean holds(GroupId group, GroupIndex log, LogId id)
            throws IOException, JournalCorruptException {
        List<Entry> there = read(group, log, id.index(), id.index(), 1);
        return !there.isEmpty() && there.getFirst().id().equals(id);
    }

    /**
     * Reads entries from an extent (a byte range of a segment) into a list, in order. Stops after
     * index {@code to} or at the byte limit. An empty list always gets at least one entry.
     *
     * @param bytesMax the most bytes to add, as measured by {@link Entry#bytes}
     * @return how much of {@code bytesMax} is left, or -1 if the limit stopped the read
     */
    private long read(
            GroupId group, Extent extent, long from, long to, long bytesMax, List<Entry> into)
            throws IOException, JournalCorruptException {
        long left = bytesMax;
        long next = from;
        long last = Math.min(to, extent.last);
        int batchAt = extent.batchAt;
        reader.open(extent.segment);
        while (next <= last) {
            if (batchAt >= extent.recordsTo || !reader.load(batchAt)) {
                throw JournalCorruptException.at(
                        extent.segment.name, batchAt, "a batch that was sound before is not now");
            }
            int end = Math.min(reader.recordsTo(), extent.recordsTo);
            int offset = Math.max(reader.recordsFrom(), extent.recordsFrom);
            while (offset < end && next <= last) {
                ByteBuffer window = reader.window();
                int record = reader.at(offset);
                int body = window.getInt(record);
                if (isEntry(window, record, group, next)) {
                    Entry entry = entry(window, record, body);
                    if (entry.bytes() > left && !into.isEmpty()) return -1;
                    left -= entry.bytes();
                    into.add(entry);
                    next++;
                }
                offset += JournalFormat.RECORD_HEADER_BYTES + body;
            }
            batchAt = reader.next();
        }
        return left <= 0 ? -1 : left;
    }

    private static boolean isEntry(ByteBuffer window, int record, GroupId group, long index) {
        return window.get(record + JournalFormat.RECORD_KIND) == JournalFormat.ENTRY
                && window.getInt(record + JournalFormat.RECORD_GROUP) == group.value()
                && window.getLong(record + JournalFormat.RECORD_HEADER_BYTES) == index;
    }

    private static Entry entry(ByteBuffer window, int record, int body) {
        byte code = window.get(record + JournalFormat.RECORD_ENTRY_KIND);
        Optional<Entry.Kind> kind = JournalFormat.entryKind(code);
        InvariantViolation.require(kind.isPresent(), "an entry of unknown kind %d", code);
        int from = record + JournalFormat.RECORD_HEADER_BYTES;
        byte[] payload = new byte[body - JournalFormat.ENTRY_BODY_BYTES];
        window.get(from + JournalFormat.ENTRY_BODY_BYTES, payload);
        var id = new LogId(window.getLong(from + 8), window.getLong(from));
        return new Entry(id, kind.get(), Bytes.wrap(payload));
    }
}
