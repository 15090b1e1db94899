package io.quorate.cli.move.source;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.etcd.Etcd.WatchCreateRequest;
import io.quorate.etcd.Etcd.WatchRequest;
import io.quorate.etcd.Etcd.WatchResponse;
import io.quorate.etcd.WatchGrpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A watch stream from etcd. gRPC's threads queue the responses for one consumer thread. */
final class SourceWatch extends ClientCall.Listener<WatchResponse> implements AutoCloseable {

    /** No more responses are requested from etcd while the queue holds more bytes than this. */
    private static final int QUEUED_BYTES_MAX = 8 << 20;

    private final ClientCall<WatchRequest, WatchResponse> call;
    private final List<WatchResponse> queued = new ArrayList<>();
    private long queuedBytes;
    private Optional<Status> end = Optional.empty();

    private SourceWatch(Channel channel) {
        call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    }

    static SourceWatch start(Channel channel, WatchCreateRequest create) {
        var watch = new SourceWatch(channel);
        watch.call.start(watch, new Metadata());
        watch.call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
        watch.call.request(1);
        return watch;
    }

    @Override
    public synchronized void onMessage(WatchResponse response) {
        queued.add(response);
        queuedBytes += response.getSerializedSize();
        if (queuedBytes < QUEUED_BYTES_MAX) call.request(1);
        notifyAll();
    }

    @Override
    public synchronized void onClose(Status status, Metadata trailers) {
        end =
                Optional.of(
                        status.isOk()
                                ? Status.UNAVAILABLE.withDescription("it ended the watch")
                                : status);
        notifyAll();
    }

    /**
     * Removes and returns all queued responses. If there is none, first waits up to {@code maxWait}
     * for one.
     *
     * @throws io.grpc.StatusRuntimeException if the watch has ended and no response is left
     */
    synchronized List<WatchResponse> take(Duration maxWait) {
        long deadline = System.nanoTime() + maxWait.toNanos();
        try {
            while (queued.isEmpty() && end.isEmpty() && deadline - System.nanoTime() > 0)
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new MoveException(MoveException.Why.CANCELLED, "interrupted");
        }
        if (queued.isEmpty() && end.isPresent()) throw end.get().asRuntimeException();
        List<WatchResponse> taken = List.copyOf(queued);
        if (queuedBytes >= QUEUED_BYTES_MAX) call.request(1);
        queued.clear();
        queuedBytes = 0;
        return taken;
    }

    @Override
    public void close() {
        call.cancel("closed", null);
    }
}
