package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Outcome;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaInput.ReadLevel;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.RingCallback;
import io.quorate.replica.api.WriteCallback;

/**
 * Checks that a node acknowledges no write and no linearizable read that arrives after it has met a
 * member that knows of its removal. The check outlives the node's processes, and is not on its
 * disk.
 */
public final class RemovalCheck {

    private final NodeId node;
    private boolean wasTold;

    public RemovalCheck(NodeId node) {
        this.node = node;
    }

    /** The node has met a member that knows of its removal. */
    public void told() {
        wasTold = true;
    }

    public boolean wasTold() {
        return wasTold;
    }

    /** The same request, with a callback that fails the run if the node must not acknowledge it. */
    public ReplicaInput.Request observe(GroupId group, ReplicaInput.Request request) {
        if (!wasTold) return request;
        var refusal = new RequiredRefusal(node, group, request);
        return switch (request) {
            case ReplicaInput.Write write -> new ReplicaInput.Write(write.command(), refusal);
            case ReplicaInput.Read(ReadLevel level, _) when level == ReadLevel.LINEARIZABLE ->
                    new ReplicaInput.Read(
                            level, ReadCallback.of((_, _) -> refusal.violated(), request::refuse));
            case ReplicaInput.RingCall ring when !ring.call().readsOneReplica() ->
                    new ReplicaInput.RingCall(ring.call(), refusal);
            default -> request;
        };
    }

    private record RequiredRefusal(NodeId node, GroupId group, ReplicaInput.Request request)
            implements WriteCallback, RingCallback {

        @Override
        public void done(Outcome outcome, ReplicaPosition position) {
            violated();
        }

        @Override
        public void replied(RingReply reply) {
            violated();
        }

        @Override
        public void failed(Failure failure) {
            request.refuse(failure);
        }

        void violated() {
            InvariantViolation.require(
                    false,
                    "%s was told of its removal, and acknowledges a %s in %s",
                    node,
                    request.getClass().getSimpleName(),
                    group);
        }
    }
}
