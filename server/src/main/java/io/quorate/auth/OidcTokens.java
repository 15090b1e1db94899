package io.quorate.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.auth.oidc.JwtVerifier;
import io.quorate.auth.oidc.JwtVerifier.Verdict;
import io.quorate.auth.oidc.OidcSettings;
import io.quorate.auth.oidc.ProviderKeys;
import io.quorate.call.AccessErrors;
import io.quorate.core.Bytes;
import io.quorate.core.access.Caller;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Turns the tokens of an identity provider into credentials. One thread verifies the tokens, and
 * another fetches the provider's public keys. So an outage of the provider delays only the tokens
 * that are signed with a key that this node does not have yet. Call on the event loop.
 */
final class OidcTokens {

    private static final Logger LOG = LoggerFactory.getLogger(OidcTokens.class);

    /**
     * How often the provider's public keys are fetched. Once a fetch shows that a key was
     * withdrawn, the tokens signed with that key stop working.
     */
    private static final Duration REFRESH = Duration.ofMinutes(5);

    /**
     * The minimum interval between two fetches of the provider's keys, so that clients cannot make
     * this node flood the provider.
     */
    private static final Duration FETCH_PAUSE = Duration.ofSeconds(1);

    /** How long to wait after a failed fetch of the identity provider's keys before a retry. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    /**
     * The limit for each of two queues: tokens that wait to be verified, and tokens that wait for a
     * fetch of the provider's keys.
     */
    private static final int WAITING_MAX = 256;

    /**
     * The size of the caches of verified and of refused tokens. Both caches store a hash of each
     * token, not the token itself.
     */
    private static final int VERIFIED_MAX = 8_192;

    private static final long LOG_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How long a token's refusal is cached. Retries within this time are refused without verifying
     * the token again.
     */
    private static final long REFUSAL_NANOS = Duration.ofSeconds(5).toNanos();

    private record Waiter(Consumer<StatusRuntimeException> refused, Consumer<Credential> then) {}

    private record Pending(String token, String address) {}

    private final JwtVerifier verifier;
    private final LongSupplier nanos;
    private final CryptoWorker verifying;
    private final CryptoWorker fetching;
    private final AttemptLimiter throttle;
    private final RecentlyUsed<Bytes, Credential> verified = new RecentlyUsed<>(VERIFIED_MAX);

    /** The time at which each token was last refused. The key is the token's hash. */
    private final RecentlyUsed<Bytes, Long> refusals = new RecentlyUsed<>(VERIFIED_MAX);

    /**
     * For each token that is being verified, the calls that are waiting for the result. Thousands
     * of calls may share one token.
     */
    private final Map<String, List<Waiter>> waiters = new HashMap<>();

    /**
     * Tokens signed with a key that this node does not have. They wait for the next fetch of the
     * provider's keys to begin.
     */
    private List<Pending> lackingKey = new ArrayList<>();

    private ProviderKeys keys = ProviderKeys.NONE;
    private boolean isFetching;
    private boolean hasFetchFailed;
    private long fetchedNanos;
    private long loggedNanos;

    OidcTokens(OidcSettings settings, Executor loop, InstantSource clock, LongSupplier nanos) {
        this.verifier = new JwtVerifier(settings, clock);
        this.nanos = nanos;
        this.verifying = new CryptoWorker("oidc-tokens", WAITING_MAX, loop);
        this.fetching = new CryptoWorker("oidc-keys", 1, loop);
        this.throttle = AttemptLimiter.ofSignIns(nanos);
        this.fetchedNanos = nanos.getAsLong() - REFRESH.toNanos();
        this.loggedNanos = fetchedNanos;
    }

    /**
     * Returns the cached credential of a token that was verified earlier. Empty if the token is not
     * in the cache, or if the identity provider has since withdrawn the token's signing key.
     */
    Optional<Credential> verified(String token) {
        return verified.get(Secrets.hashApiKey(token))
                .filter(credential -> credential instanceof Credential.Jwt jwt && hasKeyOf(jwt));
    }

    boolean hasExpired(Credential.Jwt jwt) {
        return verifier.clock().millis() >= jwt.expiresMillis() || !hasKeyOf(jwt);
    }

    private boolean hasKeyOf(Credential.Jwt jwt) {
        return keys.byThumbprint().containsKey(jwt.keyThumbprint());
    }

    void verify(
            String token,
            String address,
            Consumer<StatusRuntimeException> refused,
            Consumer<Credential> then) {
        if (refusedNanos(token).filter(at -> nanos.getAsLong() - at < REFUSAL_NANOS).isPresent()) {
            then.accept(new Credential.Invalid());
            return;
        }
        Optional<StatusRuntimeException> throttled = throttle.whyNot(address);
        if (throttled.isPresent()) {
            refused.accept(throttled.get());
            return;
        }
        List<Waiter> all = waiters.computeIfAbsent(token, _ -> new ArrayList<>());
        all.add(new Waiter(refused, then));
        if (all.size() == 1) verify(new Pending(token, address), this::awaitKey);
    }

    private void verify(Pending pending, Consumer<Pending> ifKeyIsUnknown) {
        ProviderKeys known = keys;
        verifying.run(
                () -> verifier.verify(pending.token(), known),
                why -> fail(pending, why),
                verdict -> {
                    switch (verdict) {
                        case Verdict.Valid valid -> accept(pending, valid);
                        case Verdict.Forged(String why) -> rejectAsForged(pending, why);
                        case Verdict.Refused(String why) -> reject(pending, why);
                        case Verdict.UnknownKey() -> ifKeyIsUnknown.accept(pending);
                    }
                });
    }

    private void accept(Pending pending, Verdict.Valid valid) {
        Bytes hash = Secrets.hashApiKey(verifier.settings().issuer() + " " + valid.name());
        Caller caller =
                Caller.external(
                        ByteBuffer.wrap(hash.toArray()).getLong(), valid.name(), valid.roles());
        var jwt = new Credential.Jwt(caller, valid.expires().toEpochMilli(), valid.keyThumbprint());
        verified.put(Secrets.hashApiKey(pending.token()), jwt);
        waiters.remove(pending.token()).forEach(waiter -> waiter.then().accept(jwt));
    }

    private Optional<Long> refusedNanos(String token) {
        return refusals.get(Secrets.hashApiKey(token));
    }

    /**
     * Rejects a token that the identity provider did not validly sign. The rejection counts as a
     * failed sign-in from the client's IP address, and too many failures block that address for a
     * while.
     *
     * <p>A token that was rejected before is not counted again. Otherwise one client that keeps
     * retrying the same bad token would lock out all clients that share its address.
     */
    private void rejectAsForged(Pending pending, String why) {
        if (refusedNanos(pending.token()).isEmpty()) throttle.charge(pending.address());
        reject(pending, why);
    }

    private void reject(Pending pending, String why) {
        refusals.put(Secrets.hashApiKey(pending.token()), nanos.getAsLong());
        if (nanos.getAsLong() - loggedNanos >= LOG_PAUSE_NANOS) {
            loggedNanos = nanos.getAsLong();
            LOG.info("refused a token from {}: {}", pending.address(), why);
        }
        waiters.remove(pending.token())
                .forEach(waiter -> waiter.then().accept(new Credential.Invalid()));
    }

    private void fail(Pending pending, StatusRuntimeException why) {
        waiters.remove(pending.token()).forEach(waiter -> waiter.refused().accept(why));
    }

    /**
     * Queues a token until the provider's keys are fetched again. If the last fetch failed or the
     * queue is full, fails the token's calls at once, so that the client can try another member.
     */
    private void awaitKey(Pending pending) {
        if (hasFetchFailed || lackingKey.size() == WAITING_MAX) failWithoutKey(pending);
        else lackingKey.add(pending);
        tick();
    }

    private void failWithoutKey(Pending pending) {
        fail(pending, AccessErrors.providerKeyUnknown(FETCH_PAUSE.toMillis()));
    }

    /** Fetches the provider's keys if that is due. */
    void tick() {
        Duration pause =
                hasFetchFailed ? RETRY_PAUSE : lackingKey.isEmpty() ? REFRESH : FETCH_PAUSE;
        if (isFetching || nanos.getAsLong() - fetchedNanos < pause.toNanos()) return;
        isFetching = true;
        List<Pending> waiting = lackingKey;
        lackingKey = new ArrayList<>();
        boolean logsFailure = !hasFetchFailed;
        fetching.run(
                () -> fetch(logsFailure),
                _ -> fetched(Optional.empty(), waiting),
                found -> fetched(found, waiting));
    }

    private Optional<ProviderKeys> fetch(boolean logsFailure) {
        try {
            return Optional.of(ProviderKeys.fetch(verifier.settings()));
        } catch (IOException failed) {
            if (logsFailure)
                LOG.warn(
                        "cannot fetch the keys of {}, so only tokens of known keys work: {}",
                        verifier.settings().issuer(),
                        failed.toString());
            return Optional.empty();
        }
    }

    private void fetched(Optional<ProviderKeys> found, List<Pending> waiting) {
        if (found.isPresent() && (hasFetchFailed || !found.get().equals(keys)))
            LOG.info(
                    "fetched {} keys of {}{}",
                    found.get().byThumbprint().size(),
                    verifier.settings().issuer(),
                    found.get().ignored().isEmpty()
                            ? ""
                            : ", and ignored " + found.get().ignored());
        isFetching = false;
        fetchedNanos = nanos.getAsLong();
        hasFetchFailed = found.isEmpty();
        keys = found.orElse(keys);
        if (hasFetchFailed) {
            waiting.addAll(lackingKey);
            lackingKey.clear();
            waiting.forEach(this::failWithoutKey);
        } else {
            for (Pending pending : waiting)
                verify(
                        pending,
                        stillUnknown ->
                                rejectAsForged(stillUnknown, "the provider does not have its key"));
        }
    }

    void stop() {
        verifying.stop();
        fetching.stop();
    }
}
