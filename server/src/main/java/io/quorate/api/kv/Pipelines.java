package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.group.GroupContext;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.BudgetShare;
import io.quorate.replica.api.Failure;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Tracks one group's open pipelines (streaming RPCs that carry batches of operations), and holds
 * the state that these streams share, such as their memory limits. Used on the event loop.
 */
public final class Pipelines {

    /**
     * The limit on a group's open pipelines (streaming RPCs that carry batches of operations). Each
     * stream can hold several megabytes of memory.
     */
    static final int STREAMS_MAX = 1_024;

    final GroupContext group;
    final Executor loop;
    final CallMemory memory;
    final ResponseBudget responses;
    final KvRequests requests;
    private final BudgetShare share;
    private final Set<PipelineStream> streams = new LinkedHashSet<>();

    public Pipelines(GroupContext group, Executor loop, CallMemory memory) {
        this.group = group;
        this.loop = loop;
        this.memory = memory;
        this.responses = memory.responses().shareOf(group.failures().group());
        this.requests = new KvRequests(group.names(), group.headers());
        this.share = memory.streams().newShare();
    }

    StreamObserver<PipelineRequest> open(ServerCallStreamObserver<PipelineResponse> call) {
        var stream = new PipelineStream(this, call);
        if (streams.size() >= Math.min(STREAMS_MAX, share.capacity())) {
            stream.refuse(group.failures().of(new Failure.Overloaded("streams")));
        } else {
            streams.add(stream);
            share.hold(streams.size());
            stream.begin();
        }
        return stream;
    }

    void ended(PipelineStream stream) {
        streams.remove(stream);
        share.hold(streams.size());
    }

    /**
     * Ends each stream once its pending responses are sent. The client then knows that any
     * operation without a response was not done.
     */
    public void stop() {
        StatusRuntimeException why = group.failures().of(new Failure.ShuttingDown());
        List.copyOf(streams).forEach(stream -> stream.endWith(why));
    }

    /**
     * Runs a task after the event loop's next read from its sockets. The task is scheduled with a
     * very short delay, because Netty reads the sockets before it runs scheduled tasks.
     */
    void afterSockets(Runnable task) {
        if (loop instanceof EventLoop timers) {
            var _ = timers.schedule(task, 1, TimeUnit.MICROSECONDS);
        } else {
            loop.execute(task);
        }
    }
}
