package io.quorate.replica;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.TargetMembership;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The callers that wait for a change of the membership or of the leader, by request number. */
final class PendingChanges {

    private final Map<Long, ChangeCallback> memberships = new LinkedHashMap<>();
    private final Map<Long, ChangeCallback> transfers = new LinkedHashMap<>();
    private long lastRequest;

    int size() {
        return memberships.size() + transfers.size();
    }

    /** Registers the caller of a membership change, and returns the input for the engine. */
    Input reconfigure(TargetMembership target, ChangeCallback callback) {
        memberships.put(++lastRequest, callback);
        return new Input.Reconfigure(lastRequest, target);
    }

    /** Registers the caller of a leadership transfer, and returns the input for the engine. */
    Input.TransferLeadership transfer(ReplicaInput.Transfer transfer) {
        transfers.put(++lastRequest, transfer.callback());
        return new Input.TransferLeadership(lastRequest, transfer.to());
    }

    /** Builds the consensus engine's input for a leadership transfer that no client requested. */
    Input internalTransfer(Optional<NodeId> to) {
        return new Input.TransferLeadership(++lastRequest, to);
    }

    void done(long request, ReplicaPosition position, Optional<NodeId> leader) {
        ChangeCallback callback = remove(request);
        if (callback != null) callback.done(position, leader);
    }

    void refused(long request, Failure failure) {
        ChangeCallback callback = remove(request);
        if (callback != null) callback.failed(failure);
    }

    private ChangeCallback remove(long request) {
        ChangeCallback callback = memberships.remove(request);
        return callback == null ? transfers.remove(request) : callback;
    }

    /** Fails the callers of pending membership changes. The changes may already be in the log. */
    void abandonMemberships(Failure failure) {
        fail(memberships, failure);
    }

    void abandonAll(Failure failure) {
        fail(memberships, failure);
        fail(transfers, failure);
    }

    private static void fail(Map<Long, ChangeCallback> waiting, Failure failure) {
        List<ChangeCallback> all = new ArrayList<>(waiting.values());
        waiting.clear();
        for (ChangeCallback callback : all) callback.failed(failure);
    }
}
