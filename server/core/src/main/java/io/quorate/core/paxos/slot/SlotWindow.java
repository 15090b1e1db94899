package io.quorate.core.paxos.slot;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.OpenSlots;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The values of some slots in memory. There may be gaps between them. */
public final class SlotWindow {

    private final TreeMap<Long, StoredValue> slots = new TreeMap<>();
    private long bytes;

    public long bytes() {
        return bytes;
    }

    public Optional<StoredValue> at(long slot) {
        return Optional.ofNullable(slots.get(slot));
    }

    /** The stored value with this id; empty if its slot holds another value or none. */
    public Optional<StoredValue> find(LogId value) {
        return at(value.index()).filter(stored -> stored.value().term() == value.term());
    }

    /** The lowest slot with a value; the highest possible number if there is none. */
    public long first() {
        return slots.isEmpty() ? Long.MAX_VALUE : slots.firstKey();
    }

    /** The highest slot with a value; 0 if there is none. */
    public long last() {
        return slots.isEmpty() ? 0 : slots.lastKey();
    }

    /**
     * Returns two counts: the filled slots, and the gaps. A gap is an empty slot between {@code
     * slot} and the last filled slot. All filled slots must lie above {@code slot}.
     */
    public OpenSlots above(long slot) {
        return new OpenSlots(slots.size(), Math.max(0, last() - slot) - slots.size());
    }

    /**
     * The id that the log's last entry would have if this window's values were appended after the
     * entry {@code before}. The scan stops at the first missing slot. If a value has a lower ballot
     * round than an earlier slot, the scan skips that value and continues. Such a value comes from
     * an older leader and would be applied as a no-op.
     */
    public LogId lastAfter(LogId before) {
        LogId last = before;
        long slot = before.index();
        for (StoredValue stored : slots.tailMap(slot, false).values()) {
            if (stored.value().index() != ++slot) break;
            if (stored.value().term() >= last.term()) last = stored.value().id();
        }
        return last;
    }

    /** All values with their rounds, ascending. */
    public List<LogTail.Accepted> accepted() {
        return slots.values().stream()
                .map(stored -> new LogTail.Accepted(stored.value(), stored.round()))
                .toList();
    }

    public void put(StoredValue stored) {
        StoredValue replaced = slots.put(stored.value().index(), stored);
        bytes += stored.value().bytes() - (replaced == null ? 0 : replaced.value().bytes());
    }

    public void remove(long slot) {
        bytes -= slots.remove(slot).value().bytes();
    }

    public void removeThrough(long slot) {
        while (first() <= slot) remove(first());
    }

    /**
     * The values of consecutive slots, starting at {@code first}. Stops at a gap, after {@code
     * last}, or at {@code bytesMax}. The first value is returned even if it exceeds {@code
     * bytesMax}.
     */
    public List<Entry> values(long first, long last, long bytesMax) {
        var values = new ArrayList<Entry>();
        long left = bytesMax;
        for (StoredValue stored : slots.tailMap(first).values()) {
            Entry value = stored.value();
            left -= value.bytes();
            if (value.index() != first + values.size() || value.index() > last) break;
            if (left < 0 && !values.isEmpty()) break;
            values.add(value);
        }
        return values;
    }

    /**
     * Groups the slots, starting at {@code from}, into runs of consecutive slots that were accepted
     * in the same ballot. Returns the first {@code countMax} runs at most.
     */
    public List<VoteRun> runs(long from, int countMax) {
        var runs = new ArrayList<VoteRun>();
        for (StoredValue stored : slots.tailMap(from).values()) {
            long slot = stored.value().index();
            boolean continues =
                    !runs.isEmpty()
                            && runs.getLast().slots().last() == slot - 1
                            && runs.getLast().vote().equals(stored.vote());
            if (!continues && runs.size() == countMax) break;
            long first = continues ? runs.removeLast().slots().first() : slot;
            runs.add(new VoteRun(new SlotRange(first, slot), stored.vote()));
        }
        return runs;
    }
}
