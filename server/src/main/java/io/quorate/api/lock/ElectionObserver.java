package io.quorate.api.lock;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.transport.Responses;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Streams an election's current leader to one client, and then each change of leader. The leader is
 * the first candidate in the election's queue. To notice a change, this class watches the leader's
 * key, or the whole queue if the queue is empty. It pauses while the client is not reading
 * responses. Runs on the event loop, except when reading the queue.
 */
final class ElectionObserver implements OneShotWatch.Listener {

    /** How often the watch reports progress: rarely, because an observer needs no such reports. */
    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    private LockQueue queue;
    private final ServerCallStreamObserver<LeaderResponse> call;
    private final LocksService service;
    private final ReadGuard guard;
    private Optional<OneShotWatch> watch = Optional.empty();
    private long publishedRevision = -1;
    private boolean isDue;

    ElectionObserver(
            LockQueue queue, ServerCallStreamObserver<LeaderResponse> call, LocksService service) {
        this.queue = queue;
        this.call = call;
        this.service = service;
        this.guard = Permit.ofCall().reading(queue::keysIn);
        call.setOnCancelHandler(() -> watch.ifPresent(OneShotWatch::cancel));
        call.setOnReadyHandler(() -> {
            if (isDue) changed();
        });
    }

    /** Looks up the keyspace, and then reads the election's leader for the first time. */
    void begin(String keyspace) {
        service.group().names().resolve(keyspace, call, this::beginIn);
    }

    private void beginIn(int keyspace) {
        queue = queue.in(keyspace);
        checkLeader();
    }

    /** Reads the election's current leader, and sends it to the client if it has changed. */
    private void checkLeader() {
        isDue = false;
        if (call.isCancelled()) return;
        BiConsumer<ResponseHeader, Optional<KeyVersion>> publish =
                (seen, first) -> service.onLoop(call, () -> publish(seen, first));
        service.group().reads().query(queue.keyspace(), guard, call, queue::first, publish);
    }

    private void publish(ResponseHeader seen, Optional<KeyVersion> first) {
        if (call.isCancelled()) return;
        long now = first.map(place -> place.version().modRevision()).orElse(0L);
        if (now != publishedRevision) call.onNext(LocksService.response(seen, first));
        publishedRevision = now;
        KeySpan span =
                first.map(place -> KeySpan.ofKey(queue.keyspace(), place.key()))
                        .orElseGet(queue::span);
        var selector = WatchSelector.allOf(span);
        var next = new OneShotWatch(service, selector, seen.getRevision() + 1, IDLE_NANOS, this);
        watch = Optional.of(next);
        next.begin();
    }

    @Override
    public void changed() {
        if (call.isReady()) checkLeader();
        else isDue = true;
    }

    @Override
    public void compacted() {
        checkLeader();
    }

    @Override
    public void failed(StatusRuntimeException why) {
        Responses.fail(call, why);
    }
}
