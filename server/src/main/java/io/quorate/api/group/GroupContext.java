package io.quorate.api.group;

import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.CallMemory;
import io.quorate.replica.api.ReplicaMailbox;

import java.util.concurrent.Executor;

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
        var writes = new WriteSubmitter(mailbox::post, failures, calls);
        var reads =
                new ViewReads(names, headers, failures, pool, memory.responses(), memory.reads());
        return new GroupContext(mailbox, names, writes, reads, headers, failures);
    }
}
