package io.quorate.api.watch;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.GrpcErrors;
import io.quorate.call.Requests;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.Bytes;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.watch.WatchHub;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyRange;
import io.quorate.v1.WatchFilter;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Serves watches. It checks requests, and the watch hub, which all watches of a group share, sends
 * the changes.
 */
public final class WatchService extends WatchGrpc.WatchImplBase {

    /** Lets an in-process caller obtain a trigger that makes its watch report progress soon. */
    public static final Context.Key<Consumer<Runnable>> PROGRESS_TRIGGER =
            Context.keyWithDefault("progress-trigger", _ -> {});

    /** Lets an in-process caller keep its watch open while there is no leader. */
    public static final Context.Key<BooleanSupplier> WAITS_FOR_LEADER =
            Context.keyWithDefault("waits-for-leader", () -> false);

    /** The shortest interval between progress notifications that a client may ask for. */
    private static final long PROGRESS_MS_MIN = 100;

    /** The longest interval between progress notifications that a client may ask for. */
    private static final long PROGRESS_MS_MAX = TimeUnit.DAYS.toMillis(1);

    /**
     * The default progress interval. 10,000 idle watches then cost about 170 responses a second.
     */
    private static final long PROGRESS_MS_DEFAULT = TimeUnit.MINUTES.toMillis(1);

    private final ReplicaMailbox mailbox;
    private final ResponseHeaders headers;
    private final GrpcErrors failures;
    private final KeyspaceResolver names;
    private final WatchHub hub;
    private final ResponseBudget responseBudget;
    private final WireEventCache events;

    public WatchService(
            GroupContext context,
            WatchHub hub,
            ResponseBudget responseBudget,
            WireEventCache events) {
        this.events = events;
        this.names = context.names();
        this.mailbox = context.mailbox();
        this.headers = context.headers();
        this.failures = context.failures();
        this.hub = hub;
        this.responseBudget = responseBudget;
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> responses) {
        Responses.checked(responses, () -> begin(request, responses));
    }

    private void begin(WatchRequest request, StreamObserver<WatchResponse> responses) {
        ReadLevel level = ReadLevel.of(request.getContext(), headers);
        if (level instanceof ReadLevel.AtRevision) {
            throw GrpcErrors.invalid(
                    "a watch begins at from_revision; at_revision is only for reads");
        }
        if (request.getFromRevision() < 0) throw GrpcErrors.invalid("from_revision is over 2^63");
        var _ = selector(request, Keyspaces.DEFAULT); // refuses wrong keys and filters at once
        var stream =
                new WatchStream(
                        (ServerCallStreamObserver<WatchResponse>) responses,
                        mailbox,
                        headers,
                        failures,
                        hub,
                        keyspace -> selector(request, keyspace),
                        request.getFromRevision(),
                        TimeUnit.MILLISECONDS.toNanos(progressMs(request)),
                        responseBudget,
                        events,
                        WAITS_FOR_LEADER.get());
        ReadGuard guard = Permit.ofCall().reading(keyspace -> keys(request, keyspace));
        PROGRESS_TRIGGER.get().accept(stream::requestProgress);
        stream.begin(level, request.getContext().getKeyspace(), guard, names);
    }

    private static Keys keys(WatchRequest request, int keyspace) {
        KeyRange range = request.getRange();
        return request.hasRange()
                ? new Keys.Range(
                        keyspace, Requests.bytes(range.getStart()), Requests.bytes(range.getEnd()))
                : new Keys.One(keyspace, Requests.bytes(request.getKey()));
    }

    private static WatchSelector selector(WatchRequest request, int keyspace) {
        return new WatchSelector(
                span(request, keyspace),
                kinds(request),
                request.getPrevious()
                        ? WatchSelector.Previous.SHOWN
                        : WatchSelector.Previous.LEFT_OUT);
    }

    private static KeySpan span(WatchRequest request, int keyspace) {
        return switch (request.getKeysCase()) {
            case KEY -> {
                Bytes key = Requests.bytes(request.getKey());
                Requests.check(Limits.whyInvalidKey(key));
                yield KeySpan.ofKey(keyspace, key);
            }
            case RANGE -> range(keyspace, request.getRange());
            case KEYS_NOT_SET ->
                    throw GrpcErrors.invalid("the watch has neither a key nor a range");
        };
    }

    private static KeySpan range(int keyspace, KeyRange range) {
        Bytes start = Requests.bytes(range.getStart());
        Bytes end = Requests.bytes(range.getEnd());
        Requests.check(Limits.whyInvalidBound(start));
        Requests.check(Limits.whyInvalidBound(end));
        if (!end.isEmpty() && start.compareTo(end) >= 0) {
            throw GrpcErrors.invalid("the range is empty, because its end is not after its start");
        }
        return KeySpan.ofRange(keyspace, start, end);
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
