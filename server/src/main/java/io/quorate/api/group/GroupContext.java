package io.quorate.api.group;

import io.grpc.stub.StreamObserver;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** What one consensus group's services share: its replica, and builders of headers and errors. */
public record GroupContext(
        ReplicaMailbox mailbox,
        KeyspaceResolver names,
        WriteSubmitter writes,
        ViewReads reads,
        ResponseHeaders headers,
        GrpcErrors failures) {

    /**
     * Creates the context of one consensus group.
     *
     * @param pool runs long reads on snapshots of the store; must not be the event loop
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
        GroupId group = failures.group();
        var reads =
                new ViewReads(
                        names,
                        headers,
                        new GroupExecutor(pool),
                        memory.responses().shareOf(group),
                        memory.reads().newShare(group));
        return new GroupContext(mailbox, names, writes, reads, headers, failures);
    }

    /**
     * Waits until the replica can serve a read at the given consistency level, and then passes the
     * replica's state to {@code then} on the event loop. If the read cannot be served, fails {@code
     * call} instead. Callable from any thread.
     */
    public void read(
            ReplicaInput.ReadLevel level,
            StreamObserver<?> call,
            BiConsumer<KeyValueMachine, ReplicaPosition> then) {
        mailbox.post(new ReplicaInput.Read(level, ReadCallback.of(then, failures.failing(call))));
    }

    /**
     * Creates a callback for a membership change or a leadership transfer. When that operation
     * ends, the callback sends its result or its error to the client.
     *
     * @param response builds the response message from a response header and the current leader
     */
    public <T> ChangeCallback responding(
            StreamObserver<T> call, BiFunction<ResponseHeader, Optional<NodeId>, T> response) {
        return new ChangeCallback() {
            @Override
            public void done(ReplicaPosition position, Optional<NodeId> leader) {
                Responses.send(call, response.apply(headers.ofChange(position), leader));
            }

            @Override
            public void failed(Failure failure) {
                Responses.fail(call, failures.of(failure));
            }
        };
    }
}
