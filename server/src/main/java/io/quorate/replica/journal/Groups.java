package io.quorate.replica.journal;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Hole;
import io.quorate.core.engine.Promise;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The journal's in-memory index of all groups, built from the batches on disk. New batches and replayed ones are handled
 * in the same way, so a restart finds the same state.
 *
 * <p>Where batches were lost, the logs have a hole. Batches after the hole may depend on lost ones,
 * so the logs stay as they were before it, as after a crash at that point. Of the later batches
 * only the promises count, until a record says that the logs continued from that point.
 */
final class Groups {

    private final TreeMap<GroupId, GroupLog> logs = new TreeMap<>();
    private final Set<GroupId> fitting = new TreeSet<>();
    private long oldestSegment;
    private long highestRound;

    /** The last batch before the hole at which the logs stop. */
    private Optional<Long> brokenBehind = Optional.empty();

    /**
     * What was lost, while the batch is read with which the logs continue. That batch names every
     * group that the node held. A group that appears later has lost nothing.
     */
    private Optional<Hole> hole = Optional.empty();

    /** The number of the oldest segment that is still needed, according to the records. */
    long oldestSegment() {
        return oldestSegment;
    }

    /** The highest round that any group has promised. */
    long highestRound() {
        return highestRound;
    }

    /**
     * The sequence of the batch after which the logs have a hole, if they have not continued since.
     */
    Optional<Long> brokenBehind() {
        return brokenBehind;
    }

    /** Whether every group has all entries that it may have acknowledged. */
    boolean isWhole() {
        if (brokenBehind.isPresent()) return false;
        return logs.values().stream().allMatch(log -> log.hole().isEmpty());
    }

    /** The log of a group, which is empty at first. */
    GroupLog of(GroupId group) {
        return logs.computeIfAbsent(group, absent -> new GroupLog(hole));
    }

    /** The same, but an unknown group stays unknown. */
    GroupLog peek(GroupId group) {
        GroupLog log = logs.get(group);
        return log == null ? new GroupLog(Optional.empty()) : log;
    }

    /** Holds exactly the groups of a roster. */
    void enroll(Directory roster) throws JournalDamaged {
        for (GroupId group : List.copyOf(logs.keySet())) {
            if (group.compareTo(roster.last()) > 0) throw JournalDamaged.notInRoster(group);
            if (roster.hasEnded(group)) forget(group);
        }
        of(GroupId.FIRST);
        for (Home home : roster.homes()) of(home.group());
    }

    void forget(GroupId group) {
        peek(group).truncateSuffix(0);
        logs.remove(group);
    }

    /**
     * Whether this is a new journal without a record of any group. In a used one, a group that has
     * just begun may install a snapshot before its first record is durable.
     */
    boolean isBlank() {
        return highestRound == 0
                && brokenBehind.isEmpty()
                && logs.values().stream().noneMatch(GroupLog::isRecorded);
    }

    /** Records that a group's state matches this journal. Returns whether those of all groups do by now. */
    boolean fits(GroupId group) {
        fitting.add(group);
        return fitting.containsAll(logs.keySet());
    }

    /**
     * Encodes a checkpoint: the records that must outlive the earlier segments. They are written at the start of a
     * segment, and before any deletion. After a hole, they say that the logs continue.
     */
    BatchEncoder lastWords(BatchEncoder words, long oldestNeeded) {
        words.begin();
        words.oldestSegment(oldestNeeded);
        brokenBehind.ifPresent(behind -> words.resumed(behind, highestRound));
        for (Map.Entry<GroupId, GroupLog> group : logs.entrySet()) {
            words.promise(group.getKey(), group.getValue().promise());
            words.compactionPoint(group.getKey(), group.getValue().released());
            group.getValue().learned().ifPresent(index -> words.learned(group.getKey(), index));
            long committed = group.getValue().committed();
            if (committed > 0) words.committed(group.getKey(), committed);
        }
        return words;
    }

    Map<GroupId, GroupLog> all() {
        return logs;
    }

    /** Batches after this one are lost. */
    void breakOff(long sequence) {
        if (brokenBehind.isPresent()) return;
        brokenBehind = Optional.of(sequence);
        for (GroupLog log : logs.values()) log.breakOff();
    }

    private void resume(long behindSequence, long round) {
        boolean isThere = brokenBehind.isPresent() && brokenBehind.get() == behindSequence;
        if (!isThere) return;
        brokenBehind = Optional.empty();
        var lost = new Hole(round);
        hole = Optional.of(lost);
        for (GroupLog log : logs.values()) log.resumed(lost);
    }

    /** No group has promised a higher round than this so far. */
    void promisedUpTo(long round) {
        highestRound = Math.max(highestRound, round);
    }

    /**
     * Adds a batch with a correct checksum.
     *
     * @param buffer the records; the segment's offset {@code from} is its position {@code at}
     * @throws JournalDamaged if the records are invalid nevertheless
     */
    void replay(Segment segment, int batchAt, ByteBuffer buffer, int at, int from, int to)
            throws JournalDamaged {
        GroupId group = null;
        GroupLog log = null;
        int shift = at - from;
        int offset = from;
        while (offset < to) {
            int record = offset + shift;
            int body = record + Layout.RECORD_HEADER_BYTES;
            int end = endOfRecord(segment, buffer, shift, offset, to);
            byte kind = buffer.get(record + Layout.RECORD_KIND);
            int number = buffer.getInt(record + Layout.RECORD_GROUP);
            if (kind == Layout.OLDEST_SEGMENT) {
                oldestSegment = buffer.getLong(body);
            } else if (kind == Layout.RESUMED) {
                resume(buffer.getLong(body), buffer.getLong(body + 8));
            } else if (number <= 0) {
                throw JournalDamaged.at(segment.name, offset, "a record of group " + number);
            } else {
                if (group == null || group.value() != number) {
                    group = new GroupId(number);
                    log = of(group);
                    log.recorded();
                }
                if (kind == Layout.PROMISE) {
                    log.promised(promise(buffer, body, end + shift));
                } else if (brokenBehind.isEmpty()) {
                    switch (kind) {
                        case Layout.ENTRY ->
                                log.entry(segment, batchAt, offset, end, buffer.getLong(body));
                        case Layout.TRUNCATE_SUFFIX -> log.truncateSuffix(buffer.getLong(body));
                        case Layout.REBASE -> log.rebase(buffer.getLong(body));
                        case Layout.COMPACTION_POINT -> {
                            log.release(buffer.getLong(body));
                            if (end + shift - body >= Layout.COMMITTED_BODY_BYTES)
                                log.committed(buffer.getLong(body + 8));
                        }
                        case Layout.MENDED -> log.mended();
                        case Layout.LEARNED -> log.learned(buffer.getLong(body));
                        case Layout.REACCEPTED ->
                                log.reaccepted(
                                        buffer.getLong(body),
                                        buffer.getLong(body + 8),
                                        buffer.getLong(body + 16));
                        default ->
                                throw JournalDamaged.at(
                                        segment.name, offset, "a record of unknown kind " + kind);
                    }
                }
            }
            offset = end;
        }
        hole = Optional.empty();
    }

    /** The end of the record at an offset. Checks that the record is long enough. */
    private static int endOfRecord(
            Segment segment, ByteBuffer buffer, int shift, int offset, int to)
            throws JournalDamaged {
        int room = to - offset - Layout.RECORD_HEADER_BYTES;
        int body = room < 0 ? -1 : buffer.getInt(offset + shift);
        int least = room < 0 ? 0 : bodyBytesMin(buffer.get(offset + shift + Layout.RECORD_KIND));
        if (body < least || body > room) {
            throw JournalDamaged.at(segment.name, offset, "a record of length " + body);
        }
        return offset + Layout.RECORD_HEADER_BYTES + body;
    }

    private static int bodyBytesMin(byte kind) {
        return switch (kind) {
            case Layout.ENTRY -> Layout.ENTRY_BODY_BYTES;
            case Layout.REBASE, Layout.RESUMED -> 16;
            case Layout.MENDED -> 0;
            case Layout.REACCEPTED -> Layout.REACCEPTED_BODY_BYTES;
            default -> 8;
        };
    }

    private static Promise promise(ByteBuffer buffer, int from, int to) {
        int record = from - Layout.RECORD_HEADER_BYTES;
        byte[] name = new byte[to - from - 8];
        buffer.get(from + 8, name);
        return new Promise(
                buffer.getLong(from),
                name.length == 0
                        ? Optional.empty()
                        : Optional.of(new NodeId(new String(name, StandardCharsets.US_ASCII))),
                Layout.quietNanos(buffer.getShort(record + Layout.RECORD_QUIET)));
    }
}
