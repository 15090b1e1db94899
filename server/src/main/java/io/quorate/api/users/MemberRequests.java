package io.quorate.api.users;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.auth.AccessControl;
import io.quorate.auth.Permit;
import io.quorate.call.Observers;
import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.transport.Payloads;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.PublishKeyRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The account changes that this member requests from the leader on its own behalf. Runs on the
 * event loop.
 */
public final class MemberRequests {

    /** How long a sign-in waits until other members can verify its token. */
    private static final long PUBLISH_SECONDS_MAX = 2;

    private final EventLoop loop;
    private final AccessControl access;
    private final AccountChanges changes;
    private final Supplier<Optional<Channel>> otherLeader;
    private Optional<CompletableFuture<Void>> publication = Optional.empty();

    /**
     * @param otherLeader a channel to the peer port of group 1's leader, if that is another member
     */
    public MemberRequests(
            EventLoop loop,
            AccessControl access,
            AccountChanges changes,
            Supplier<Optional<Channel>> otherLeader) {
        this.loop = loop;
        this.access = access;
        this.changes = changes;
        this.otherLeader = otherLeader;
    }

    /**
     * Stores this process's token verification key in the log, if it is missing. Until then only
     * this member accepts its tokens.
     *
     * @param then runs when that is done, has failed, or has timed out
     */
    public void publishKey(Runnable then) {
        Accounts accounts = access.rights().first();
        Optional<Bytes> missing =
                access.tokens()
                        .publicKey()
                        .filter(
                                key ->
                                        accounts.isEnabled()
                                                && !accounts.signingKeys().contains(key));
        if (missing.isEmpty()) {
            then.run();
            return;
        }
        if (publication.filter(its -> !its.isDone()).isEmpty())
            publication = Optional.of(publish(missing.get()));
        var _ = publication.orElseThrow().thenRun(then);
    }

    private CompletableFuture<Void> publish(Bytes key) {
        var ended = new CompletableFuture<Void>();
        Runnable end = () -> ended.complete(null);
        StreamObserver<AccountsResponse> observer =
                Observers.of(_ -> {}, _ -> loop.execute(end), () -> loop.execute(end));
        var _ = loop.schedule(end, PUBLISH_SECONDS_MAX, TimeUnit.SECONDS);
        var request = PublishKeyRequest.newBuilder().setPublicKey(Payloads.toWire(key)).build();
        Context.ROOT.run(
                () ->
                        otherLeader
                                .get()
                                .ifPresentOrElse(
                                        leader ->
                                                AuthGrpc.newStub(leader)
                                                        .withDeadlineAfter(
                                                                PUBLISH_SECONDS_MAX,
                                                                TimeUnit.SECONDS)
                                                        .publishKey(request, observer),
                                        () ->
                                                changes.submit(
                                                        Permit.NODE,
                                                        new AccountChange.AddSigningKey(key),
                                                        observer)));
        return ended;
    }
}
