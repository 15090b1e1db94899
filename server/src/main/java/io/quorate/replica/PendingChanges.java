package io.quorate.replica;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Target;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The callers that wait for a change of the membership or of the leader, by request number. */
final class PendingChanges {

    private final Map<Long, ChangeAnswer> memberships = new LinkedHashMap<>();
    private final Map<Long, ChangeAnswer> transfers = new LinkedHashMap<>();
    private long lastRequest;

    int size() {
        return memberships.size() + transfers.size();
    }

    /** The engine's input for a change of the members. Its caller waits from now on. */
    Input reconfigure(Target target, ChangeAnswer answer) {
        memberships.put(++lastRequest, answer);
        return new Input.Reconfigure(lastRequest, target);
    }

    /** The engine's input for a change of the leader. Its caller waits from now on. */
    Input.TransferLeadership transfer(Arrival.Transfer transfer) {
        transfers.put(++lastRequest, transfer.answer());
        return new Input.TransferLeadership(lastRequest, transfer.to());
    }

    /** The engine's input for a leadership transfer that no caller waits for. */
    Input handOver() {
        return new Input.TransferLeadership(++lastRequest, Optional.empty());
    }

    /** The same, to one voter. */
    Input handOver(NodeId to) {
        return new Input.TransferLeadership(++lastRequest, Optional.of(to));
    }

    void done(long request, Standing standing, Optional<NodeId> leader) {
        ChangeAnswer answer = take(request);
        if (answer != null) answer.done(standing, leader);
    }

    void refused(long request, Failure failure) {
        ChangeAnswer answer = take(request);
        if (answer != null) answer.failed(failure);
    }

    private ChangeAnswer take(long request) {
        ChangeAnswer answer = memberships.remove(request);
        return answer == null ? transfers.remove(request) : answer;
    }

    /** Fails the callers whose change may be in the log. */
    void abandonMemberships(Failure failure) {
        fail(memberships, failure);
    }

    /** Fails all waiting callers. */
    void abandonAll(Failure failure) {
        fail(memberships, failure);
        fail(transfers, failure);
    }

    private static void fail(Map<Long, ChangeAnswer> waiting, Failure failure) {
        List<ChangeAnswer> all = new ArrayList<>(waiting.values());
        waiting.clear();
        for (ChangeAnswer answer : all) answer.failed(failure);
    }
}
