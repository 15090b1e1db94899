package io.quorate.replica.journal;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalHole;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The journal's in-memory index of all groups, built from the batches on disk. The same code
 * indexes new and replayed batches, so a restart rebuilds the same state.
 *
 * <p>If batches are lost (a hole), later batches may depend on them. So replay leaves the logs as
 * they were before the hole, as after a crash at that point. From later batches, replay takes only
 * the terms and votes. It takes log entries again after a RESUMED record.
 */
final class JournalIndex {

    private final TreeMap<GroupId, GroupIndex> logs = new TreeMap<>();
    private final Set<GroupId> verified = new TreeSet<>();
    private long oldestSegment;
    private long highestRound;

    /**
     * The sequence number of the last batch before a gap of lost batches. Empty if there is no gap,
     * or once a RESUMED record shows that the logs continue after the gap.
     */
    private Optional<Long> holeAfterSequence = Optional.empty();

    /**
     * The gap that lost batches left in the journal. Present only while replay reads the first
     * checkpoint after the gap. That checkpoint lists all groups that the node had then, so each
     * group in it is marked as possibly missing records. A group created later has lost nothing.
     */
    private Optional<JournalHole> hole = Optional.empty();

    /** The number of the oldest segment that is still needed, as recorded in the journal itself. */
    long oldestSegment() {
        return oldestSegment;
    }

    /** The highest round that any group has promised. */
    long highestRound() {
        return highestRound;
    }

    /**
     * If corruption destroyed journal batches, the sequence number of the last batch before the
     * gap. Empty if there is no gap, or once a RESUMED record has shown that the logs continue
     * after it.
     */
    Optional<Long> holeAfterSequence() {
        return holeAfterSequence;
    }

    /** Whether the journal is intact: no group has lost entries that it may have acknowledged. */
    boolean isComplete() {
        if (holeAfterSequence.isPresent()) return false;
        return logs.values().stream().allMatch(log -> log.hole.isEmpty());
    }

    /** The in-memory index of a group's log. Creates an empty one if the group is unknown. */
    GroupIndex of(GroupId group) {
        return logs.computeIfAbsent(group, absent -> new GroupIndex(hole));
    }

    /** The index of a group's log. An unknown group gets a temporary, empty index. */
    GroupIndex peek(GroupId group) {
        GroupIndex log = logs.get(group);
        return log == null ? new GroupIndex(Optional.empty()) : log;
    }

    /** Makes the index hold exactly the groups in the roster, the node's stored list of groups. */
    void registerGroups(Roster roster) throws JournalCorruptException {
        for (GroupId group : List.copyOf(logs.keySet())) {
            if (roster.isOlderThan(group)) throw JournalCorruptException.notInRoster(group);
            if (roster.isRetired(group)) removeGroup(group);
        }
        of(GroupId.FIRST);
        for (Roster.Assignment replica : roster.replicas()) of(replica.log());
    }

    void removeGroup(GroupId group) {
        peek(group).truncateSuffix(0);
        logs.remove(group);
    }

    /**
     * Whether the journal is new, with no record of any group. One group's lack of records proves
     * nothing, because a new group may install a snapshot before its first record is durable.
     */
    boolean isBlank() {
        return highestRound == 0
                && holeAfterSequence.isEmpty()
                && logs.values().stream().noneMatch(log -> log.isRecorded);
    }

    /** Records that a group's state matches this journal. True once all groups are verified. */
    boolean markVerified(GroupId group) {
        verified.add(group);
        return verified.containsAll(logs.keySet());
    }

    /**
     * Encodes a checkpoint: the records that must survive the deletion of earlier segments. A
     * checkpoint is written at the start of each segment, and before any deletion. If corruption
     * has destroyed batches, the checkpoint includes a RESUMED record. That record tells recovery
     * that the logs continue after the gap.
     */
    BatchEncoder encodeCheckpoint(BatchEncoder encoder, long oldestNeeded) {
        encoder.begin();
        encoder.oldestSegment(oldestNeeded);
        holeAfterSequence.ifPresent(behind -> encoder.resumed(behind, highestRound));
        for (Map.Entry<GroupId, GroupIndex> group : logs.entrySet()) {
            encoder.promise(group.getKey(), group.getValue().promise());
            encoder.compactionPoint(group.getKey(), group.getValue().released());
            group.getValue().learned().ifPresent(index -> encoder.learned(group.getKey(), index));
            long committed = group.getValue().committed;
            if (committed > 0) encoder.committed(group.getKey(), committed);
        }
        return encoder;
    }

    Map<GroupId, GroupIndex> all() {
        return logs;
    }

    /** Records a hole: the batches after this sequence number are lost. */
    void markHole(long sequence) {
        if (holeAfterSequence.isPresent()) return;
        holeAfterSequence = Optional.of(sequence);
        for (GroupIndex log : logs.values()) log.markGap();
    }

    private void resume(long afterSequence, long round) {
        if (!holeAfterSequence.equals(Optional.of(afterSequence))) return;
        holeAfterSequence = Optional.empty();
        hole = Optional.of(new JournalHole(round));
        for (GroupIndex log : logs.values()) log.hole = hole;
    }

    /** Raises the highest round that any group is known to have promised. */
    void promisedUpTo(long round) {
        highestRound = Math.max(highestRound, round);
    }

    /**
     * Indexes the records of a batch whose checksum is correct.
     *
     * @param buffer the records; segment offset {@code from} is at buffer position {@code at}
     * @throws JournalCorruptException if a record is invalid despite the checksum
     */
    void replay(Segment segment, int batchAt, ByteBuffer buffer, int at, int from, int to)
            throws JournalCorruptException {
        GroupId group = null;
        GroupIndex log = null;
        int shift = at - from;
        int offset = from;
        while (offset < to) {
            int record = offset + shift;
            int body = record + JournalFormat.RECORD_HEADER_BYTES;
            int end = endOfRecord(segment, buffer, shift, offset, to);
            byte kind = buffer.get(record + JournalFormat.RECORD_KIND);
            int number = buffer.getInt(record + JournalFormat.RECORD_GROUP);
            if (kind == JournalFormat.OLDEST_SEGMENT) {
                oldestSegment = buffer.getLong(body);
            } else if (kind == JournalFormat.RESUMED) {
                resume(buffer.getLong(body), buffer.getLong(body + 8));
            } else if (number <= 0) {
                throw JournalCorruptException.at(
                        segment.name, offset, "a record of group " + number);
            } else {
                if (group == null || group.value() != number) {
                    group = new GroupId(number);
                    log = of(group);
                    log.isRecorded = true;
                }
                if (kind == JournalFormat.PROMISE) {
                    log.promised(promise(buffer, body, end + shift));
                } else if (holeAfterSequence.isEmpty()) {
                    switch (kind) {
                        case JournalFormat.ENTRY ->
                                log.entry(segment, batchAt, offset, end, buffer.getLong(body));
                        case JournalFormat.TRUNCATE_SUFFIX ->
                                log.truncateSuffix(buffer.getLong(body));
                        case JournalFormat.REBASE -> log.rebase(buffer.getLong(body));
                        case JournalFormat.COMPACTION_POINT -> {
                            log.release(buffer.getLong(body));
                            if (end + shift - body >= JournalFormat.COMMITTED_BODY_BYTES)
                                log.committed = buffer.getLong(body + 8);
                        }
                        case JournalFormat.REPAIRED -> log.hole = Optional.empty();
                        case JournalFormat.LEARNED -> log.learned(buffer.getLong(body));
                        case JournalFormat.REACCEPTED ->
                                log.reaccepted(
                                        buffer.getLong(body),
                                        buffer.getLong(body + 8),
                                        buffer.getLong(body + 16));
                        default ->
                                throw JournalCorruptException.at(
                                        segment.name, offset, "a record of unknown kind " + kind);
                    }
                }
            }
            offset = end;
        }
        hole = Optional.empty();
    }

    /** The offset where the record at {@code offset} ends. Throws if its length is invalid. */
    private static int endOfRecord(
            Segment segment, ByteBuffer buffer, int shift, int offset, int to)
            throws JournalCorruptException {
        int remaining = to - offset - JournalFormat.RECORD_HEADER_BYTES;
        int body = remaining < 0 ? -1 : buffer.getInt(offset + shift);
        int kindAt = offset + shift + JournalFormat.RECORD_KIND;
        int least = remaining < 0 ? 0 : bodyBytesMin(buffer.get(kindAt));
        if (body < least || body > remaining) {
            throw JournalCorruptException.at(segment.name, offset, "a record of length " + body);
        }
        return offset + JournalFormat.RECORD_HEADER_BYTES + body;
    }

    private static int bodyBytesMin(byte kind) {
        return switch (kind) {
            case JournalFormat.ENTRY -> JournalFormat.ENTRY_BODY_BYTES;
            case JournalFormat.REBASE, JournalFormat.RESUMED -> 16;
            case JournalFormat.REPAIRED -> 0;
            case JournalFormat.REACCEPTED -> JournalFormat.REACCEPTED_BODY_BYTES;
            default -> 8;
        };
    }

    private static HardState promise(ByteBuffer buffer, int from, int to) {
        int record = from - JournalFormat.RECORD_HEADER_BYTES;
        byte[] name = new byte[to - from - 8];
        buffer.get(from + 8, name);
        var voted = new String(name, StandardCharsets.US_ASCII);
        Optional<NodeId> node = voted.isEmpty() ? Optional.empty() : Optional.of(new NodeId(voted));
        short quiet = buffer.getShort(record + JournalFormat.RECORD_QUIET);
        return new HardState(buffer.getLong(from), node, JournalFormat.quietNanos(quiet));
    }
}
