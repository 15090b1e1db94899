package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.call.Observers;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.Responses;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Delays the response to a keyspace deletion until the keyspace's name can be reused. The delay is
 * needed if the keyspace has its own consensus group. The name then stays taken until that group
 * has been removed from the cluster's metadata, which is a separate, later step. Runs on the event
 * loop.
 */
final class NameRelease {

    /** How long the response to a keyspace deletion may wait for the name to become reusable. */
    private static final long NAME_RELEASE_SECONDS_MAX = 2;

    private final GroupId group;
    private final EventLoop loop;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    NameRelease(GroupId group, EventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    /** Delays the response to a keyspace's deletion until the client can reuse the name. */
    <T> StreamObserver<T> afterNameIsFree(StreamObserver<T> call) {
        if (group.isFirst()) return call;
        return Observers.of(
                deleted -> {
                    var _ = end.thenRun(() -> Responses.send(call, deleted));
                    var _ = loop.schedule(this::ended, NAME_RELEASE_SECONDS_MAX, TimeUnit.SECONDS);
                },
                call::onError);
    }

    /**
     * Sends the delayed responses to requests that deleted this group's keyspace. Called when this
     * node stops serving the group, because the keyspace's name is then free. Also called when a
     * response has waited too long.
     */
    void ended() {
        end.complete(null);
    }
}
