package io.quorate.simulation.model;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Rejection;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.WriteSequence;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.util.TreeMap;

/** The writes of registered clients, and their outcomes in the committed history. */
public final class SequencedWrites implements ClientTableModel.Listener {

    private record Name(long client, long sequence) implements Comparable<Name> {

        @Override
        public int compareTo(Name other) {
            int byClient = Long.compare(client, other.client);
            return byClient != 0 ? byClient : Long.compare(sequence, other.sequence);
        }
    }

    private final ModelWriteListener listener;
    private final CoverageCounts counts;
    private final TreeMap<Name, Operation> operations = new TreeMap<>();
    private long firstClient;

    /**
     * @param listener learns of what is done as of what nobody numbered
     */
    public SequencedWrites(ModelWriteListener listener, CoverageCounts counts) {
        this.listener = listener;
        this.counts = counts;
    }

    /**
     * Clients below this id belong to an earlier run. {@code AfterRestoreWorkload} judges their
     * answers.
     */
    public void beginAt(long client) {
        firstClient = client;
    }

    public void begins(Operation operation, WriteSequence numbered) {
        var name = new Name(numbered.client(), numbered.sequence());
        Operation other = operations.put(name, operation);
        if (other != null) throw new AssertionError(operation + " has the number of " + other);
    }

    private Operation operation(long client, long sequence) {
        Operation operation = operations.get(new Name(client, sequence));
        InvariantViolation.require(
                operation != null, "sequence %d of client %d is nobody's", sequence, client);
        return operation;
    }

    @Override
    public void done(long client, long sequence, Operation.Reply reply) {
        Operation operation = operation(client, sequence);
        listener.carriedOut(operation.number, reply);
        if (reply instanceof Operation.Reply.Deleted(long revision, long count) && count > 0) {
            listener.tookEffect(operation.number, revision);
        }
        if (reply instanceof Operation.Reply.DeletedAll all && !all.previous().isEmpty()) {
            listener.tookEffect(operation.number, all.revision());
        }
    }

    @Override
    public void again(long client, long sequence) {
        counts.hit(Situation.RETRY_ANSWERED_FROM_THE_TABLE);
    }

    @Override
    public void refused(long client, long sequence, Rejection why) {
        if (client < firstClient) return;
        operation(client, sequence).refusals.add(why);
        if (why instanceof Rejection.SequenceSkipped) counts.hit(Situation.SEQUENCE_SKIPPED);
        if (why instanceof Rejection.AlreadyAcknowledged) counts.hit(Situation.LATE_CHANGE_REFUSED);
    }

    @Override
    public void expired(long client) {
        counts.hit(Situation.CLIENT_EXPIRED);
        var its = operations.subMap(new Name(client, 0), new Name(client + 1, 0)).values();
        if (its.stream().anyMatch(one -> one.status == Operation.Status.OPEN)) {
            counts.hit(Situation.CLIENT_EXPIRED_DURING_A_WRITE);
        }
    }
}
