package io.quorate.api.users;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.auth.Permit;
import io.quorate.call.Observers;
import io.quorate.core.Bytes;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.transport.Payloads;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.PublishKeyRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Publishes this process's public key in the log of the metadata group (group 1), so that all
 * members can verify the sign-in tokens that this process issues. Until the key is published, only
 * this member accepts those tokens. Runs on the event loop.
 */
final class SigningKeyPublisher {

    /**
     * The longest that a sign-in waits for this member to publish its public key. Other members
     * need that key to verify the auth tokens that this member issues.
     */
    private static final long PUBLISH_SECONDS_MAX = 2;

    /** How often this member retries publishing its token-signing public key in the log. */
    private static final long RETRY_SECONDS = 1;

    private final AccountChanges changes;
    private CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

    SigningKeyPublisher(AccountChanges changes) {
        this.changes = changes;
        Runnable retry = () -> publish(() -> {});
        EventLoop loop = changes.loop();
        var _ = loop.scheduleWithFixedDelay(retry, RETRY_SECONDS, RETRY_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Publishes this node's public key for verifying its tokens, unless the log already has it.
     * Then runs {@code then}, even after a failure or timeout.
     */
    void publish(Runnable then) {
        Accounts accounts = changes.access().rights().first();
        Optional<Bytes> key = changes.access().tokens().publicKey();
        if (key.isEmpty() || !accounts.isEnabled() || accounts.signingKeys().contains(key.get())) {
            then.run();
            return;
        }
        if (attempt.isDone()) Context.ROOT.run(() -> begin(key.get()));
        var _ = attempt.thenRun(then);
    }

    private void begin(Bytes key) {
        var ended = new CompletableFuture<Void>();
        attempt = ended;
        Runnable end = () -> ended.complete(null);
        EventLoop loop = changes.loop();
        StreamObserver<AccountsResponse> observer =
                Observers.of(_ -> {}, _ -> loop.execute(end), () -> loop.execute(end));
        var _ = loop.schedule(end, PUBLISH_SECONDS_MAX, TimeUnit.SECONDS);
        var request = PublishKeyRequest.newBuilder().setPublicKey(Payloads.toWire(key)).build();
        changes.atLeader(
                PUBLISH_SECONDS_MAX,
                leader -> leader.publishKey(request, observer),
                () -> changes.submit(Permit.NODE, new AccountChange.AddSigningKey(key), observer));
    }
}
