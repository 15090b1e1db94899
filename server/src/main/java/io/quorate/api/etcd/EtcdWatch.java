package io.quorate.api.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.InnerCalls;
import io.quorate.api.LocalCall;
import io.quorate.api.watch.WatchService;
import io.quorate.call.AccessErrors;
import io.quorate.call.EtcdError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.Mvcc;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Event;
import io.quorate.v1.WatchFilter;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One watch of an etcd stream, built on a Quorate watch. Runs on the event loop. */
final class EtcdWatch implements LocalCall.Caller<WatchResponse> {

    /** The interval of progress notifications, the same that kubeadm sets for etcd. */
    private static final long PROGRESS_MILLIS = 5_000;

    private static final long NO_PROGRESS_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int FRAGMENT_BYTES = 1 << 20;

    /**
     * If one revision's events exceed this size, they are sent in fragments, even if the client did
     * not ask for that. Only a bulk delete makes so large a revision.
     */
    private static final int REVISION_BYTES_MAX = 12 << 20;

    /** The heap overhead of one event, in addition to its bytes. */
    private static final int EVENT_OVERHEAD_BYTES = 200;

    private final EtcdWatchStream stream;
    private final EtcdCall call;
    private final EtcdNode node;
    private final PartialRevisions partial;
    private final long id;
    private final Etcd.WatchCreateRequest request;
    private final long createdAt;
    private final long startNanos = System.nanoTime();

    /** The buffered events of a revision that has not fully arrived. */
    private final List<Mvcc.Event> held = new ArrayList<>();

    private InnerCalls.InnerCall<WatchRequest, WatchResponse> inner;
    private WatchRequest innerRequest = WatchRequest.getDefaultInstance();
    private Runnable requestProgress = () -> {};
    private long heldBytes;

    /**
     * The bytes of buffered events that this watch has not yet reported to {@link #partial}, which
     * limits the total buffer memory of this node's etcd watches.
     */
    private long unreportedBytes;

    private long through;
    private long lastSent;
    private boolean isCreated;
    private boolean isInFragments;

    EtcdWatch(EtcdWatchStream stream, EtcdCall call, long id, Etcd.WatchCreateRequest request) {
        this.stream = stream;
        this.call = call;
        this.node = call.node();
        this.partial = stream.partial();
        this.id = id;
        this.request = request;
        this.createdAt = node.revision();
        this.inner = newInnerCall();
    }

    private InnerCalls.InnerCall<WatchRequest, WatchResponse> newInnerCall() {
        Consumer<Runnable> opened = trigger -> requestProgress = trigger;
        return call.newInnerCall(
                WatchGrpc.getWatchMethod(),
                context ->
                        context.withValues(
                                WatchService.PROGRESS_TRIGGER,
                                opened,
                                WatchService.WAITS_FOR_LEADER,
                                stream::waitsForLeader),
                this);
    }

    /**
     * Starts the watch. If the requested start revision is in the future, the underlying Quorate
     * watch starts now, and the events before the requested revision are dropped.
     */
    void start(EtcdKeys keys) {
        long start = request.getStartRevision();
        var watch =
                WatchRequest.newBuilder()
                        .setFromRevision(
                                start == 0 ? createdAt + 1 : Math.min(start, createdAt + 1))
                        .setPrevious(request.getPrevKv())
                        .setProgressMs(
                                request.getProgressNotify() ? PROGRESS_MILLIS : NO_PROGRESS_MILLIS);
        if (keys.isOne()) watch.setKey(keys.start());
        else watch.setRange(keys.range());
        if (leavesOut(Etcd.WatchCreateRequest.FilterType.NOPUT))
            watch.addFilters(WatchFilter.NO_PUT);
        else if (leavesOutDeletes()) watch.addFilters(WatchFilter.NO_DELETE);
        innerRequest = watch.build();
        call.start(inner, EtcdMethods.spec(WatchGrpc.getWatchMethod()), innerRequest);
    }

    /**
     * Whether a watch that failed to open should wait for a leader election and then try again.
     * Opening a watch needs a leader, to confirm the caller's permissions. Without the retry, even
     * a short election would give the client a "no leader" error, and etcd's Go client never
     * reopens a watch after that particular error.
     */
    private boolean waitsForElection(ErrorDetail refusal) {
        return !isCreated
                && refusal.getReason() == ErrorReason.NOT_CONFIRMED
                && !stream.waitsForLeader()
                && node.group().mayGetLeader()
                && call.mayRetry(startNanos);
    }

    private void openAgain() {
        if (call.hasEnded()) return;
        inner = newInnerCall();
        call.start(inner, EtcdMethods.spec(WatchGrpc.getWatchMethod()), innerRequest);
    }

    /** Whether the watch's start revision is above this member's current revision plus 1. */
    boolean startsInFuture() {
        return request.getStartRevision() > node.revision() + 1;
    }

    private boolean leavesOut(Etcd.WatchCreateRequest.FilterType filter) {
        return request.getFiltersList().contains(filter);
    }

    private boolean leavesOutDeletes() {
        return leavesOut(Etcd.WatchCreateRequest.FilterType.NODELETE);
    }

    GroupId group() {
        return node.group().id;
    }

    long id() {
        return id;
    }

    /** The revision up to which this watch has sent all events. */
    long through() {
        return through;
    }

    /** The revision of the last event that this watch has sent. */
    long lastSent() {
        return lastSent;
    }

    /** Makes the underlying watch respond soon, with a progress report if it has no events. */
    void requestProgress() {
        requestProgress.run();
    }

    void ready() {
        inner.ready();
    }

    void cancel() {
        inner.cancel();
        partial.release(this);
        held.clear();
    }

    @Override
    public boolean isReady() {
        return stream.mayRead(this);
    }

    /**
     * The watch whose turn it is to send on the shared gRPC stream. That is this watch, unless
     * another watch is partway through sending a response in fragments.
     */
    EtcdWatch nextToSend() {
        return stream.nextToSend(this);
    }

    @Override
    public void received(WatchResponse batch) {
        boolean isFirst = !isCreated;
        confirm();
        through = batch.getThrough();
        long bytes = 0;
        for (Event event : batch.getEventsList()) {
            boolean isDelete = event.getType() == Event.Type.DELETE;
            if (event.getKv().getModRevision() < request.getStartRevision()
                    || (isDelete && leavesOutDeletes())) continue;
            var type = isDelete ? Mvcc.Event.EventType.DELETE : Mvcc.Event.EventType.PUT;
            var etcdEvent =
                    Mvcc.Event.newBuilder().setType(type).setKv(EtcdKeys.toEtcd(event.getKv()));
            if (event.hasPrevious()) etcdEvent.setPrevKv(EtcdKeys.toEtcd(event.getPrevious()));
            held.add(etcdEvent.build());
            bytes += size(held.getLast());
        }
        heldBytes += bytes;
        unreportedBytes += bytes;
        if (!held.isEmpty() || isInFragments) sendEvents();
        else if (!isFirst && wantsProgress(batch)) stream.send(response(through));
        if (unreportedBytes > 0) partial.add(this, unreportedBytes);
        unreportedBytes = 0;
        stream.responded(this);
    }

    private static long size(Mvcc.Event event) {
        return (long) event.getSerializedSize() + EVENT_OVERHEAD_BYTES;
    }

    private boolean wantsProgress(WatchResponse batch) {
        return request.getProgressNotify()
                && batch.getEventsCount() == 0
                && through >= Math.max(batch.getHeader().getRevision(), request.getStartRevision())
                && !stream.awaits(this);
    }

    /**
     * Sends the buffered events of the revisions that have fully arrived. A revision is not split
     * between responses, because a client that reconnects resumes at the next revision and would
     * miss the rest. The exception is an oversized revision, which is sent as responses marked as
     * fragments.
     */
    private void sendEvents() {
        int whole = 0;
        while (whole < held.size() && held.get(whole).getKv().getModRevision() <= through) whole++;
        if (whole > 0 || (isInFragments && through >= lastSent)) send(whole, false);
        int bytesMax = request.getFragment() || isInFragments ? FRAGMENT_BYTES : REVISION_BYTES_MAX;
        if (heldBytes > bytesMax) send(held.size(), true);
    }

    private void send(int count, boolean isFragment) {
        List<Mvcc.Event> events = held.subList(0, count);
        if (count > 0) lastSent = events.getLast().getKv().getModRevision();
        var response =
                response(Math.max(through, lastSent)).addAllEvents(events).setFragment(isFragment);
        long bytes = events.stream().mapToLong(EtcdWatch::size).sum();
        events.clear();
        heldBytes -= bytes;
        partial.release(this);
        unreportedBytes = heldBytes;
        isInFragments = isFragment;
        stream.send(response);
    }

    private Etcd.WatchResponse.Builder response(long revision) {
        return stream.response(id, revision);
    }

    private void confirm() {
        if (isCreated) return;
        isCreated = true;
        stream.created(response(createdAt));
    }

    /**
     * Handles the end of the underlying Quorate watch. After a permanent error, only this etcd
     * watch is canceled, and etcd clients do not retry a canceled watch. After any other error, the
     * whole stream fails, which makes clients resume their watches at another member.
     */
    @Override
    public void ended(Optional<StatusRuntimeException> failure) {
        StatusRuntimeException why = failure.orElseGet(EtcdError.TIMED_OUT::exception);
        ErrorDetail detail = GrpcErrors.detailOf(why);
        if (waitsForElection(detail)) {
            var _ = call.pause(RetryLoop.PAUSE_MILLIS).thenRun(this::openAgain);
            return;
        }
        stream.remove(this);
        switch (EtcdErrors.reasonOf(detail)) {
            case COMPACTED -> {
                confirm();
                stream.send(
                        response(node.revision())
                                .setCanceled(true)
                                .setCompactRevision(detail.getCompactedRevision()));
            }
            case PERMISSION_DENIED -> {
                if (AccessErrors.isNotMember(why.getStatus())) stream.fail(why);
                else refuse(EtcdError.DENIED.status());
            }
            case INVALID -> refuse(why.getStatus());
            case UNAUTHENTICATED -> {
                if (isCreated) stream.fail(EtcdError.TIMED_OUT.exception());
                else refuse(stream.unauthenticated().status());
            }
            // If there are too many watches, refuse only this watch, and keep the stream open.
            case OVERLOADED -> {
                if (GrpcErrors.isTooManyWatches(why.getStatus()))
                    refuse(EtcdError.TOO_MANY_REQUESTS.status());
                else stream.fail(why);
            }
            default -> stream.fail(why);
        }
    }

    /** Cancels the watch. Formats the reason like a Go gRPC error, as etcd's client expects. */
    private void refuse(Status why) {
        String code =
                switch (why.getCode()) {
                    case PERMISSION_DENIED -> "PermissionDenied";
                    case UNAUTHENTICATED -> "Unauthenticated";
                    case RESOURCE_EXHAUSTED -> "ResourceExhausted";
                    default -> "InvalidArgument";
                };
        String reason = "rpc error: code = " + code + " desc = " + why.getDescription();
        if (isCreated)
            stream.send(response(node.revision()).setCanceled(true).setCancelReason(reason));
        else stream.refuse(reason);
    }
}
