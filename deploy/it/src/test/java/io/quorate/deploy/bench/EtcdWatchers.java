package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.WatchGrpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Watches of one prefix that ask for the previous values, as those of Kubernetes do. Each has a
 * stream of its own, and they are spread over the members. The state belongs to the event loop.
 */
final class EtcdWatchers {

    private static final long DEADLINE_SECONDS = 60;

    /** Ends with a slash. */
    final String prefix;

    private final EtcdTarget etcd;
    private final List<Watcher> watchers = new ArrayList<>();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);
    private long expectedEvents;

    private EtcdWatchers(EtcdTarget etcd, String prefix) {
        this.etcd = etcd;
        this.prefix = prefix;
    }

    /** Watches the keys below {@code /name/}, and waits until all watches are created. */
    static EtcdWatchers start(EtcdTarget etcd, String name, int count) {
        var all = new EtcdWatchers(etcd, "/" + name + "/");
        var create =
                Etcd.WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(all.prefix))
                        .setRangeEnd(ByteString.copyFromUtf8("/" + name + (char) ('/' + 1)))
                        .setPrevKv(true);
        var request = Etcd.WatchRequest.newBuilder().setCreateRequest(create).build();
        etcd.execute(() -> {
            for (int i = 0; i < count; i++) all.open(request);
        });
        all.awaitEvents();
        return all;
    }

    private void open(Etcd.WatchRequest request) {
        var watcher = new Watcher();
        watchers.add(watcher);
        var call = etcd.nextMember().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(watcher, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
    }

    /** Counts a write below the prefix. */
    void expectEvent() {
        expectedEvents++;
    }

    /**
     * Waits until each watch has the events of all counted writes, so that a store gains nothing by
     * letting its watches fall behind. Throws if a watch has ended. Not for the event loop.
     */
    void awaitEvents() {
        var awaited = new CompletableFuture<Void>();
        etcd.execute(() -> {
            caughtUp = awaited;
            check();
        });
        awaited.orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS).join();
    }

    private void check() {
        if (caughtUp.isDone()) return;
        if (failure.isDone()) caughtUp.completeExceptionally(failure.exceptionNow());
        else if (watchers.stream().allMatch(Watcher::hasCaughtUp)) caughtUp.complete(null);
    }

    private final class Watcher extends ClientCall.Listener<Etcd.WatchResponse> {
        private boolean isCreated;
        private long events;

        boolean hasCaughtUp() {
            return isCreated && events >= expectedEvents;
        }

        @Override
        public void onMessage(Etcd.WatchResponse response) {
            if (response.getCanceled()) fail("a watch was canceled: " + response);
            isCreated |= response.getCreated();
            events += response.getEventsCount();
            if (hasCaughtUp()) check();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            fail("a watch has ended: " + status);
        }

        private void fail(String why) {
            failure.completeExceptionally(new AssertionError(why));
            check();
        }
    }
}
