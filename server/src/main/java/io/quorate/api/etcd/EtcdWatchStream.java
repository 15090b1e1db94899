package io.quorate.api.etcd;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.EtcdError;
import io.quorate.core.command.Limits;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.Etcd.WatchCreateRequest.FilterType;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One stream of etcd's Watch service, with any number of watches. Clients match "created" responses
 * to their requests by order. So the stream reads the next request only after it has answered the
 * previous one. Runs on the event loop.
 */
final class EtcdWatchStream implements StreamObserver<Etcd.WatchRequest> {

    private static final long NO_WATCH = -1;
    private static final long PROGRESS_RETRY_MILLIS = 20;

    private final EtcdCall call;
    private final EtcdNode node;
    private final ServerCallStreamObserver<Etcd.WatchResponse> responses;
    private final EtcdError unauthenticated;
    private final boolean needsLeader;

    private final PartialRevisions partial;

    private final Map<Long, EtcdWatch> watches = new LinkedHashMap<>();
    private final Set<EtcdWatch> blocked = new LinkedHashSet<>();

    /** The watches that were asked for their progress, and have not responded yet. */
    private final Set<EtcdWatch> awaited = new HashSet<>();

    /**
     * The id of the watch whose response is being sent in fragments. etcd's Go client drops any
     * other response that arrives between the fragments. So the other watches must wait to send.
     */
    private Optional<Long> fragmentsOf = Optional.empty();

    private final List<Etcd.WatchResponse.Builder> deferred = new ArrayList<>();

    /**
     * The revision that all watches must reach before the stream answers a progress request; 0 if
     * no progress request is pending.
     */
    private long progressTarget;

    private long nextId;
    private boolean isBusy;
    private boolean isRequested;

    EtcdWatchStream(
            EtcdCall call,
            ServerCallStreamObserver<Etcd.WatchResponse> responses,
            Metadata headers,
            PartialRevisions partial) {
        this.call = call;
        this.node = call.node();
        this.responses = responses;
        this.unauthenticated = EtcdErrors.unauthenticated(headers);
        this.needsLeader = EtcdCall.needsLeader(headers);
        this.partial = partial;
        responses.disableAutoRequest();
        responses.setOnReadyHandler(this::ready);
    }

    private void ready() {
        List<EtcdWatch> waiting = List.copyOf(blocked);
        blocked.clear();
        waiting.forEach(EtcdWatch::ready);
        requestNext();
    }

    /** Asks gRPC for the next request, in a new task so that a long backlog cannot hog the loop. */
    private void requestNext() {
        if (isBusy || isRequested || !deferred.isEmpty() || call.hasEnded() || !responses.isReady())
            return;
        isRequested = true;
        node.loop().execute(() -> responses.request(1));
    }

    @Override
    public void onNext(Etcd.WatchRequest request) {
        isRequested = false;
        if (request.hasCreateRequest()) {
            isBusy = true;
            Etcd.WatchCreateRequest create = bounded(request.getCreateRequest());
            var admitted =
                    needsLeader ? call.waits().isAdmitted() : call.waits().isAdmittedLocally();
            call.whenDone(admitted, responses, () -> create(create));
        } else if (request.hasCancelRequest()) {
            cancel(request.getCancelRequest().getWatchId());
        } else if (request.hasProgressRequest() && !watches.isEmpty()) {
            boolean isUnderWay = progressTarget != 0;
            progressTarget = node.revision();
            if (!isUnderWay) checkProgress(true);
        }
        requestNext();
    }

    /**
     * Shrinks a request without changing its meaning, by truncating overlong keys and dropping
     * repeated filters. An open watch keeps its request in memory, and those bytes count toward no
     * memory limit, so the request must be small.
     */
    private static Etcd.WatchCreateRequest bounded(Etcd.WatchCreateRequest request) {
        var kept =
                request.toBuilder()
                        .setKey(bounded(request.getKey()))
                        .setRangeEnd(bounded(request.getRangeEnd()))
                        .clearFilters();
        // Truncating an overlong start key and end key may have made them equal. If so, append a
        // zero byte to the end key, so that a nonempty range stays nonempty.
        if (request.getKey().size() > Limits.KEY_BYTES_MAX
                && kept.getKey().equals(kept.getRangeEnd())
                && !new EtcdKeys(request.getKey(), request.getRangeEnd()).isEmpty())
            kept.setRangeEnd(kept.getRangeEnd().concat(EtcdKeys.ZERO));
        for (FilterType filter : List.of(FilterType.NOPUT, FilterType.NODELETE)) {
            if (request.getFiltersList().contains(filter)) kept.addFilters(filter);
        }
        return kept.build();
    }

    /**
     * Truncates an overlong key to the key size limit plus one byte. The truncated key compares
     * with every valid key in the same way as the original key.
     */
    private static ByteString bounded(ByteString key) {
        return key.size() <= Limits.KEY_BYTES_MAX
                ? key
                : ByteString.copyFrom(key.asReadOnlyByteBuffer(), Limits.KEY_BYTES_MAX + 1);
    }

    private void create(Etcd.WatchCreateRequest request) {
        var keys =
                new EtcdKeys(
                        request.getKey().isEmpty() ? EtcdKeys.ZERO : request.getKey(),
                        request.getRangeEnd());
        if (request.getStartRevision() < 0) {
            refuse(EtcdError.COMPACTED.status().getDescription());
        } else if (keys.isEmpty()) {
            refuse("mvcc: watcher range is empty");
        } else if (request.getWatchId() != 0 && watches.containsKey(request.getWatchId())) {
            refuse("mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
            var watch = new EtcdWatch(this, call, id, request);
            watches.put(id, watch);
            watch.start(keys);
        }
    }

    private long freeId() {
        while (watches.containsKey(nextId)) nextId++;
        return nextId++;
    }

    private void cancel(long id) {
        EtcdWatch watch = watches.get(id);
        if (watch == null) return;
        remove(watch);
        send(response(id, node.revision()).setCanceled(true));
    }

    /**
     * Answers a progress request once all watches have caught up. The answer carries a revision,
     * and a client that reconnects resumes all its watches after that revision. So the revision
     * must meet two conditions. Every watch must have reached it, or the client would miss events.
     * No event sent so far may have a higher revision, or the client would get that event twice.
     */
    private void checkProgress(boolean asksAtOnce) {
        if (watches.isEmpty()) progressTarget = 0;
        if (progressTarget == 0 || !awaited.isEmpty() || call.hasEnded()) return;
        // Report no progress if a watch starts at a future revision. After a reconnect, the client
        // would resume that watch from the reported revision, which is too early.
        if (watches.values().stream().anyMatch(EtcdWatch::startsInFuture)) {
            progressTarget = 0;
            return;
        }
        long reached = watches.values().stream().mapToLong(EtcdWatch::through).min().orElseThrow();
        long sent = watches.values().stream().mapToLong(EtcdWatch::lastSent).max().orElseThrow();
        if (reached >= Math.max(progressTarget, sent)) {
            progressTarget = 0;
            send(response(NO_WATCH, reached));
        } else if (asksAtOnce) {
            awaited.addAll(watches.values());
            watches.values().forEach(EtcdWatch::requestProgress);
        } else {
            var _ = call.pause(PROGRESS_RETRY_MILLIS).thenRun(() -> checkProgress(true));
        }
    }

    boolean awaits(EtcdWatch watch) {
        return awaited.contains(watch);
    }

    /**
     * Called when a watch has received events or a progress report from the store. If a client's
     * progress request was waiting only for this watch, tries again to answer that request.
     */
    void responded(EtcdWatch watch) {
        if (awaited.remove(watch)) checkProgress(false);
    }

    PartialRevisions partial() {
        return partial;
    }

    void remove(EtcdWatch watch) {
        watch.cancel();
        watches.remove(watch.id());
        blocked.remove(watch);
        if (awaited.remove(watch)) checkProgress(false);
    }

    /**
     * The watch whose turn it is to send a response. That is {@code watch}, unless another watch is
     * still sending the fragments of a response.
     */
    EtcdWatch nextToSend(EtcdWatch watch) {
        return fragmentsOf.map(watches::get).orElse(watch);
    }

    /** Whether a watch may take more events now. A watch that must wait is woken later. */
    boolean mayRead(EtcdWatch watch) {
        if (nextToSend(watch).equals(watch)) return partial.mayRead(watch, () -> isReady(watch));
        blocked.add(watch);
        return false;
    }

    private boolean isReady(EtcdWatch watch) {
        if (responses.isReady()) return true;
        blocked.add(watch);
        return false;
    }

    Etcd.WatchResponse.Builder response(long watchId, long revision) {
        return Etcd.WatchResponse.newBuilder().setHeader(node.header(revision)).setWatchId(watchId);
    }

    void created(Etcd.WatchResponse.Builder response) {
        send(response.setCreated(true));
        isBusy = false;
        requestNext();
    }

    void refuse(String reason) {
        created(response(NO_WATCH, node.revision()).setCanceled(true).setCancelReason(reason));
    }

    /**
     * Whether this stream's watches stay open while there is no leader. As in etcd, they normally
     * stay open, unless the client set the require-leader header.
     *
     * <p>Always false for a stream that another member forwarded to this node. The forwarding
     * member may still be able to reach the leader, so the client should not be kept waiting here.
     */
    boolean waitsForLeader() {
        return !needsLeader && call.client().port() == Port.CLIENTS && node.group().mayGetLeader();
    }

    EtcdError unauthenticated() {
        return unauthenticated;
    }

    void send(Etcd.WatchResponse.Builder response) {
        if (call.hasEnded()) return;
        if (fragmentsOf.isPresent() && fragmentsOf.get() != response.getWatchId()) {
            deferred.add(response);
            return;
        }
        boolean wasInFragments = fragmentsOf.isPresent();
        fragmentsOf =
                response.getFragment() ? Optional.of(response.getWatchId()) : Optional.empty();
        responses.onNext(response.build());
        if (wasInFragments == fragmentsOf.isPresent()) return;
        partial.wake();
        if (wasInFragments) sendDeferred();
    }

    private void sendDeferred() {
        var waiting = List.copyOf(deferred);
        deferred.clear();
        waiting.forEach(this::send);
        node.loop().execute(this::ready);
    }

    void fail(StatusRuntimeException why) {
        call.fail(responses, why);
    }

    @Override
    public void onError(Throwable broken) {}

    /** The client has closed its side of the stream, but its watches continue. */
    @Override
    public void onCompleted() {}
}
