package io.quorate.replica.txn;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Termination;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.state.txn.TxnTable;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * One group's news for another about their transactions. The message's group is the receiver.
 *
 * @param source the sending group
 * @param leader the node of its leader, as far as the sender knows
 * @param request present if the sender wants the receiver's view, now and after each change
 * @param results the source's results of the receiver's transactions, by their numbers
 */
public record TxnUpdate(
        GroupId source,
        Optional<NodeId> leader,
        TxnView view,
        Optional<Request> request,
        SortedMap<Long, TxnTable.Results> results)
        implements PeerMessage {

    /**
     * @param steps encoded entries for the receiver's log, for its leader to propose
     * @param results the numbers of the source's transactions whose results it lacks
     */
    public record Request(List<Bytes> steps, SortedSet<Long> results) {}

    private static final int OVERHEAD_BYTES = 192;
    private static final int ITEM_BYTES = 32;

    @Override
    public int bytes() {
        int items =
                view.votes().size()
                        + view.released().open().size()
                        + view.open().open().size()
                        + results.size();
        for (Termination its : view.terminations().values()) items += 1 + its.committed().size();
        int payloads = results.values().stream().mapToInt(TxnTable.Results::bytes).sum();
        if (request.isPresent()) {
            items += request.get().steps().size() + request.get().results().size();
            payloads += request.get().steps().stream().mapToInt(Bytes::size).sum();
        }
        return OVERHEAD_BYTES + ITEM_BYTES * items + payloads;
    }
}
