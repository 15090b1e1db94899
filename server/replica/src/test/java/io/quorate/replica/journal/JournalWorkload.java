package io.quorate.replica.journal;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Steps that two groups take, drawn from a seed: one writes as Raft does, in order and with
 * truncations, the other as Paxos does, in any order and over what was there. Beside each step
 * stands what the journal is to hold after it.
 */
final class JournalWorkload {

    static final GroupId RAFT = new GroupId(1);
    static final GroupId PAXOS = new GroupId(2);
    static final List<GroupId> GROUPS = List.of(RAFT, PAXOS);

    sealed interface Step {
        record Write(List<GroupAppend> appends) implements Step {}

        record Release(GroupId group, long index) implements Step {}
    }

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();
    private final List<JournalModel> models = new ArrayList<>();
    private long round = 1;

    JournalWorkload(long seed, int length) {
        random = new SplittableRandom(seed);
        models.add(new JournalModel());
        for (int i = 0; i < length; i++) {
            JournalModel model = models.getLast().copy();
            Step step = draw(model);
            apply(model, step);
            steps.add(step);
            models.add(model);
        }
    }

    int length() {
        return steps.size();
    }

    Step step(int number) {
        return steps.get(number);
    }

    /** What is to be held after so many steps. */
    JournalModel after(int count) {
        return models.get(count);
    }

    static void take(Journal journal, Step step) throws IOException {
        switch (step) {
            case Step.Write write -> journal.write(write.appends());
            case Step.Release release -> journal.release(release.group(), release.index());
        }
    }

    static void apply(JournalModel model, Step step) {
        switch (step) {
            case Step.Write write -> {
                for (GroupAppend append : write.appends()) {
                    for (JournalRecord record : append.records())
                        model.apply(append.group(), record);
                }
            }
            case Step.Release release -> model.release(release.group(), release.index());
        }
    }

    /** What may be held when the power goes during a step: each record may be the last kept. */
    static List<JournalModel> during(JournalModel before, Step step) {
        List<JournalModel> states = new ArrayList<>();
        JournalModel state = before.copy();
        states.add(state.copy());
        switch (step) {
            case Step.Release release -> state.release(release.group(), release.index());
            case Step.Write write -> {
                for (GroupAppend append : write.appends()) {
                    for (JournalRecord record : append.records()) {
                        for (JournalRecord one : singly(record)) {
                            state.apply(append.group(), one);
                            states.add(state.copy());
                        }
                    }
                }
            }
        }
        states.add(state);
        return states;
    }

    private static List<JournalRecord> singly(JournalRecord record) {
        if (!(record instanceof JournalRecord.Written written)) return List.of(record);
        List<JournalRecord> singly = new ArrayList<>();
        for (Entry entry : written.entries()) singly.add(new JournalRecord.Written(List.of(entry)));
        return singly;
    }

    /** Whether a step is one batch, and so is kept whole or not at all. */
    static boolean isOneBatch(Step step, JournalLimits limits) {
        if (!(step instanceof Step.Write write)) return true;
        long bytes = JournalFormat.BATCH_HEADER_BYTES + 7 + JournalFormat.BATCH_TRAILER_BYTES;
        for (GroupAppend append : write.appends())
            bytes += JournalFormat.recordsBytes(append.records());
        return bytes <= limits.batchBytesMax();
    }

    private Step draw(JournalModel model) {
        if (random.nextInt(8) == 0) return release(model);
        List<GroupAppend> appends = new ArrayList<>();
        if (random.nextInt(4) != 0) appends.add(new GroupAppend(RAFT, raft(model)));
        if (random.nextInt(3) == 0) appends.add(new GroupAppend(PAXOS, paxos(model)));
        if (appends.isEmpty()) appends.add(new GroupAppend(RAFT, List.of(promise())));
        return new Step.Write(appends);
    }

    private Step release(JournalModel model) {
        GroupId group = GROUPS.get(random.nextInt(2));
        long from = model.released(group);
        long to = Math.max(from, model.lastIndex(group));
        return new Step.Release(group, random.nextLong(from, to + 1));
    }

    private JournalRecord promise() {
        Optional<NodeId> node =
                random.nextBoolean()
                        ? Optional.empty()
                        : Optional.of(new NodeId("n" + random.nextInt(1, 1_000)));
        return new JournalRecord.Promised(new HardState(++round, node));
    }

    private List<JournalRecord> raft(JournalModel model) {
        List<JournalRecord> records = new ArrayList<>();
        long next = model.lastIndex(RAFT) + 1;
        if (random.nextInt(6) == 0) {
            records.add(promise());
            long released = model.released(RAFT);
            if (next > released + 1 && random.nextInt(3) != 0) {
                next = random.nextLong(released + 1, next);
                records.add(new JournalRecord.Truncated(next));
            }
        }
        int count = random.nextInt(40) == 0 ? 30 : random.nextInt(1, 6);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) entries.add(entry(next + i));
        records.add(new JournalRecord.Written(entries));
        return records;
    }

    private List<JournalRecord> paxos(JournalModel model) {
        List<JournalRecord> records = new ArrayList<>();
        long lowest = model.released(PAXOS) + 1;
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            records.add(new JournalRecord.Written(List.of(entry(lowest + random.nextInt(30)))));
        }
        return records;
    }

    private Entry entry(long index) {
        if (random.nextInt(10) == 0) return Entry.noOp(round, index);
        byte[] payload = new byte[random.nextInt(20) == 0 ? 1_200 : random.nextInt(120)];
        for (int i = 0; i < payload.length; i++) payload[i] = (byte) random.nextInt(256);
        return new Entry(new LogId(round, index), Entry.Kind.COMMAND, Bytes.wrap(payload));
    }
}
