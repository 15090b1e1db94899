package io.quorate.api.group;

import io.grpc.stub.StreamObserver;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;

import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * What the services of one consensus group share: access to its replica, and the builders of
 * response headers and errors.
 */
public record GroupContext(
        ReplicaMailbox mailbox,
        KeyspaceResolver names,
        WriteSubmitter writes,
        ViewReads reads,
        ResponseHeaders headers,
        GrpcErrors failures) {

    /**
     * @param pool runs reads of views; must not be the event loop
     */
    public static GroupContext of(
            ReplicaMailbox mailbox,
            KeyspaceResolver names,
            ResponseHeaders headers,
            GrpcErrors failures,
            CallListener calls,
            Executor pool,
            CallMemory memory) {
        var writes = new WriteSubmitter(mailbox, headers, failures, calls);
        var reads = new ViewReads(names, headers, pool, memory.responses(), memory.reads());
        return new GroupContext(mailbox, names, writes, reads, headers, failures);
    }

    /**
     * Passes the replica's state to {@code then} on the event loop, or fails the call. Any thread
     * may call this.
     */
    public void read(
            ReplicaInput.ReadLevel level,
            StreamObserver<?> call,
            BiConsumer<KeyValueMachine, ReplicaPosition> then) {
        mailbox.post(new ReplicaInput.Read(level, ReadCallback.of(then, failures.failing(call))));
    }
}
