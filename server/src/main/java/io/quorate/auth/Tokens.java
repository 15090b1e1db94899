package io.quorate.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.core.Bytes;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Signs and verifies the auth tokens that users get at sign-in, with Ed25519, on a worker thread.
 * Each process generates its own signing key and keeps it only in memory, so a stolen disk or
 * backup cannot be used to forge a token. Call on the event loop.
 *
 * <p>A token holds, in order: the cluster's id, the public key, the cluster's epoch, the user, the
 * user's generation, the expiry and the signature. The epoch is a counter that rises at each
 * restore or disaster recovery. The generation is a counter that rises to revoke the user's older
 * tokens.
 */
public final class Tokens {

    public static final Duration LIFETIME = Duration.ofHours(1);

    static final String PREFIX = "qt_";

    public enum Expiry {
        /** The token expires one {@link #LIFETIME} after the sign-in. */
        FIXED(PREFIX),
        /**
         * The token expires one {@link #LIFETIME} after its last use. Members do not tell each
         * other about uses, so each member counts from the last use that it saw, or else from the
         * sign-in.
         */
        SLIDING("qs_");

        private final String prefix;

        Expiry(String prefix) {
            this.prefix = prefix;
        }
    }

    private static final String ALGORITHM = "Ed25519";
    private static final int CHARACTERS_MAX = 512;

    /**
     * How many tokens may wait to be signed or verified. That is about a second of work, and enough
     * for the clients that reconnect after this member restarts.
     */
    private static final int WAITING_MAX = 1_024;

    /** The size of the cache of verified tokens. Each takes about 400 bytes. */
    private static final int VERIFIED_MAX = 16_384;

    /** A token that is not verified yet. */
    record Signed(String text, Bytes publicKey, Credential.Token claims, Bytes signature) {}

    private record Waiter(Consumer<StatusRuntimeException> refused, Consumer<Credential> then) {}

    private final long clusterId;
    private final InstantSource clock;
    private final CryptoWorker worker;
    private final AttemptLimiter throttle;
    private final RecentlyUsed<String, Credential> verified = new RecentlyUsed<>(VERIFIED_MAX);

    /**
     * For each token that is being verified, the calls that wait for the result. Thousands of calls
     * can carry the same token.
     */
    private final Map<String, List<Waiter>> verifying = new HashMap<>();

    /** The key pair that signs tokens. The worker thread generates it for the first token. */
    private volatile Optional<KeyPair> key = Optional.empty();

    Tokens(long clusterId, Executor loop, InstantSource clock, LongSupplier nanos) {
        this.clusterId = clusterId;
        this.clock = clock;
        this.worker = new CryptoWorker("tokens", WAITING_MAX, loop);
        this.throttle = AttemptLimiter.ofSignIns(nanos);
    }

    /** The public key that verifies this process's tokens; empty until a token is signed. */
    public Optional<Bytes> publicKey() {
        return key.map(pair -> Bytes.wrap(pair.getPublic().getEncoded()));
    }

    public void issue(
            Expiry expiry,
            long epoch,
            Caller caller,
            Consumer<StatusRuntimeException> refused,
            Consumer<String> then) {
        var claims =
                Credential.Token.of(expiry, epoch, caller, clock.millis() + LIFETIME.toMillis());
        worker.run(
                () -> Secrets.jdk(() -> sign(claims)),
                refused,
                token -> {
                    verified.put(token, claims);
                    then.accept(token);
                });
    }

    private String sign(Credential.Token claims) throws GeneralSecurityException {
        if (key.isEmpty())
            key = Optional.of(KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair());
        RowWriter token = content(publicKey().orElseThrow(), claims);
        var signature = Signature.getInstance(ALGORITHM);
        signature.initSign(key.orElseThrow().getPrivate());
        signature.update(signed(token, claims));
        return claims.expiry().prefix
                + Secrets.base64(token.raw(Bytes.wrap(signature.sign())).done().toArray());
    }

    /**
     * The bytes that a token's signature covers. For a token with sliding expiry, these bytes
     * include the prefix that marks the token as sliding. So nobody can turn a token with fixed
     * expiry into a sliding token by changing the prefix.
     */
    private static byte[] signed(RowWriter content, Credential.Token claims) {
        if (claims.expiry() == Expiry.FIXED) return content.done().toArray();
        return new RowWriter(160).text(claims.expiry().prefix).raw(content.done()).done().toArray();
    }

    private RowWriter content(Bytes publicKey, Credential.Token claims) {
        return new RowWriter(160)
                .fixedLong(clusterId)
                .sized(publicKey)
                .varint(claims.epoch())
                .varint(claims.caller().user())
                .varint(claims.caller().generation())
                .varint(claims.expiresMillis());
    }

    /** A token's cached claims, if it was verified before. */
    Optional<Credential> verified(String text) {
        return verified.get(text);
    }

    /** Parses a token without verifying it. Empty if it is malformed or names another cluster. */
    Optional<Signed> parse(String text) {
        Expiry expiry = text.startsWith(PREFIX) ? Expiry.FIXED : Expiry.SLIDING;
        if (!text.startsWith(expiry.prefix) || text.length() > CHARACTERS_MAX)
            return Optional.empty();
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(text.substring(expiry.prefix.length()));
            return RowReader.untrusted(Bytes.wrap(bytes), from -> read(text, expiry, from));
        } catch (IllegalArgumentException noBase64) {
            return Optional.empty();
        }
    }

    private Signed read(String text, Expiry expiry, RowReader from) {
        if (from.fixedLong() != clusterId) throw new IllegalArgumentException("another cluster");
        Bytes publicKey = from.sized();
        long epoch = from.varint();
        var caller = new Caller(from.varint(), from.varint());
        var claims = Credential.Token.of(expiry, epoch, caller, from.varint());
        return new Signed(text, publicKey, claims, from.rest());
    }

    /** Whether the token's public key is the signing key of a member. */
    boolean hasKnownKey(Signed token, Accounts accounts) {
        return accounts.signingKeys().contains(token.publicKey())
                || publicKey().equals(Optional.of(token.publicKey()));
    }

    /**
     * Verifies a token's signature. The caller must first check with {@link #hasKnownKey} that the
     * token's public key belongs to a member.
     */
    void verify(
            Signed token,
            String address,
            Consumer<StatusRuntimeException> refused,
            Consumer<Credential> then) {
        Optional<StatusRuntimeException> throttled = throttle.whyNot(address);
        if (throttled.isPresent()) {
            refused.accept(throttled.get());
            return;
        }
        List<Waiter> waiters = verifying.computeIfAbsent(token.text(), _ -> new ArrayList<>());
        waiters.add(new Waiter(refused, then));
        if (waiters.size() > 1) return;
        worker.run(
                () -> Secrets.jdk(() -> isGenuine(token)),
                why ->
                        verifying
                                .remove(token.text())
                                .forEach(waiter -> waiter.refused().accept(why)),
                isGenuine -> {
                    if (isGenuine) verified.put(token.text(), token.claims());
                    else throttle.charge(address);
                    Credential found = isGenuine ? token.claims() : new Credential.Invalid();
                    verifying.remove(token.text()).forEach(waiter -> waiter.then().accept(found));
                });
    }

    private boolean isGenuine(Signed token) throws GeneralSecurityException {
        var signature = Signature.getInstance(ALGORITHM);
        try {
            var encoded = new X509EncodedKeySpec(token.publicKey().toArray());
            signature.initVerify(KeyFactory.getInstance(ALGORITHM).generatePublic(encoded));
            signature.update(signed(content(token.publicKey(), token.claims()), token.claims()));
            return signature.verify(token.signature().toArray());
        } catch (SignatureException | InvalidKeySpecException | InvalidKeyException malformed) {
            return false;
        }
    }

    /**
     * Whether a token has expired. If the token is still valid and its lifetime counts from its
     * last use (sliding expiry), this call also restarts that lifetime.
     */
    boolean hasExpired(Credential.Token token) {
        long now = clock.millis();
        if (token.renewedUntilMillis().isEmpty()) return now >= token.expiresMillis();
        AtomicLong until = token.renewedUntilMillis().get();
        if (now >= until.get()) return true;
        until.accumulateAndGet(now + LIFETIME.toMillis(), Math::max);
        return false;
    }

    void stop() {
        worker.stop();
    }
}
