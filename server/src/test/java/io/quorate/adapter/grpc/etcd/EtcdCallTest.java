package io.quorate.adapter.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.adapter.grpc.access.ServiceFixture;
import io.quorate.adapter.grpc.auth.RightsSync;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Members;
import io.quorate.etcd.Etcd;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ResponseHeader;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A write is done, and the follower that was asked has not applied it yet. */
final class EtcdCallTest {

    private static final ResponseHeader WRITE = ResponseHeader.newBuilder().setRevision(5).build();

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ServiceFixture follower = new ServiceFixture();
    private boolean isFenced;
    private final EtcdCall call =
            new EtcdCall(node(), Attributes.EMPTY, Optional.empty(), Context.ROOT);

    private EtcdNode node() {
        var engine =
                new EngineStatus(
                        EngineStatus.Role.FOLLOWER,
                        3,
                        Optional.empty(),
                        0,
                        0,
                        new TreeMap<>(),
                        Members.NONE);
        var first =
                new EtcdApi.FirstGroup(
                        follower.state,
                        engine,
                        follower.turns,
                        follower.reads,
                        List::of,
                        () -> isFenced);
        var sync =
                new RightsSync(
                        loop.eventLoop(), follower.turns::post, System::nanoTime, Optional.empty());
        return new EtcdNode(
                loop.eventLoop(), Map.of(), first, sync, follower.responseBudget, 7, 1, "3.5.0");
    }

    private void turn(Optional<Failure> failure) {
        follower.turns.failure = failure;
        follower.turns.turn();
        loop.advanceTimeBy(1, TimeUnit.SECONDS);
        loop.runPendingTasks();
    }

    @Test
    void theResponseOutwaitsAnElectionAndASlowStore() {
        CompletableFuture<Etcd.ResponseHeader> header = call.applied(WRITE);
        turn(Optional.of(new Failure.NotConfirmed()));
        turn(Optional.of(new Failure.Overloaded("store")));
        assertFalse(header.isDone());

        turn(Optional.empty());
        assertEquals(5, header.resultNow().getRevision());
    }

    @Test
    void aFencedMemberGivesUpAtOnce() {
        CompletableFuture<Etcd.ResponseHeader> header = call.applied(WRITE);
        isFenced = true;
        turn(Optional.of(new Failure.NotConfirmed()));

        assertEquals(
                "etcdserver: request timed out",
                Status.fromThrowable(header.exceptionNow()).getDescription());
    }
}
