package io.quorate.api.watch;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.Bytes;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Previous;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.watch.WatchHub;
import io.quorate.v1.WatchFilter;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Validates watch requests. The group's shared {@code WatchHub} then sends the changes. */
public final class WatchService implements WatchGrpc.AsyncService {

    /**
     * Lets the etcd API request progress notifications from a watch. Before it opens a watch, the
     * etcd API stores a callback under this context key. This service passes the callback a {@code
     * Runnable}, which the etcd API keeps and runs whenever it wants a notification.
     */
    public static final Context.Key<Consumer<Runnable>> PROGRESS_TRIGGER =
            Context.keyWithDefault("progress-trigger", _ -> {});

    /** Whether a watch stays open while this member knows no leader. Set by the etcd API. */
    public static final Context.Key<BooleanSupplier> WAITS_FOR_LEADER =
            Context.keyWithDefault("waits-for-leader", () -> false);

    /** The shortest interval between progress notifications that a client may ask for. */
    private static final long PROGRESS_MS_MIN = 100;

    /** The longest interval between progress notifications that a client may ask for. */
    private static final long PROGRESS_MS_MAX = TimeUnit.DAYS.toMillis(1);

    /** The default progress interval. 10,000 idle watches then cost about 170 responses/s. */
    private static final long PROGRESS_MS_DEFAULT = TimeUnit.MINUTES.toMillis(1);

    final GroupContext group;
    final WatchHub hub;
    final ResponseBudget responseBudget;
    final WireEventCache events;

    public WatchService(
            GroupContext group,
            WatchHub hub,
            ResponseBudget responseBudget,
            WireEventCache events) {
        this.group = group;
        this.hub = hub;
        this.responseBudget = responseBudget;
        this.events = events;
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> responses) {
        ReadLevel level = ReadLevel.of(request.getContext(), group.headers());
        if (level instanceof ReadLevel.AtRevision) {
            throw GrpcErrors.invalid(
                    "a watch begins at from_revision; at_revision is only for reads");
        }
        if (request.getFromRevision() < 0) throw GrpcErrors.invalid("from_revision is over 2^63");
        checkKeys(request);
        WatchSelector.Kinds kinds = kinds(request);
        long progressNanos = TimeUnit.MILLISECONDS.toNanos(progressMs(request));
        Previous previous = Previous.of(request.getPrevious());
        IntFunction<WatchSelector> filter =
                keyspace -> new WatchSelector(KeySpan.of(keys(request, keyspace)), kinds, previous);
        ReadGuard guard = Permit.ofCall().reading(keyspace -> keys(request, keyspace));
        var call = (ServerCallStreamObserver<WatchResponse>) responses;
        var stream = new WatchStream(this, call, request, guard, filter, progressNanos);
        PROGRESS_TRIGGER.get().accept(stream::requestProgress);
        stream.begin(level);
    }

    private static Keys keys(WatchRequest request, int keyspace) {
        return request.hasRange()
                ? Requests.range(keyspace, request.getRange())
                : new Keys.One(keyspace, Requests.bytes(request.getKey()));
    }

    private static void checkKeys(WatchRequest request) {
        if (!request.hasKey() && !request.hasRange())
            throw GrpcErrors.invalid("the watch has neither a key nor a range");
        Keys keys = keys(request, Keyspaces.DEFAULT);
        Requests.check(Limits.whyInvalid(keys));
        if (keys instanceof Keys.Range(_, Bytes start, Bytes end)
                && !end.isEmpty()
                && start.compareTo(end) >= 0) {
            throw GrpcErrors.invalid("the range is empty, because its end is not after its start");
        }
    }

    private static WatchSelector.Kinds kinds(WatchRequest request) {
        boolean includesPuts = true;
        boolean includesDeletes = true;
        for (WatchFilter filter : request.getFiltersList()) {
            switch (filter) {
                case NO_PUT -> includesPuts = false;
                case NO_DELETE -> includesDeletes = false;
                case WATCH_FILTER_UNSPECIFIED, UNRECOGNIZED ->
                        throw GrpcErrors.invalid("unknown watch filter");
            }
        }
        if (includesPuts && includesDeletes) return WatchSelector.Kinds.ALL;
        if (includesPuts) return WatchSelector.Kinds.PUTS;
        if (includesDeletes) return WatchSelector.Kinds.DELETES;
        throw GrpcErrors.invalid("the filters leave out all changes");
    }

    private static long progressMs(WatchRequest request) {
        long requested = request.getProgressMs();
        if (requested == 0) return PROGRESS_MS_DEFAULT;
        if (requested < PROGRESS_MS_MIN || requested > PROGRESS_MS_MAX) {
            throw GrpcErrors.invalid(
                    "progress_ms is " + PROGRESS_MS_MIN + " to " + PROGRESS_MS_MAX + ", or 0");
        }
        return requested;
    }
}
