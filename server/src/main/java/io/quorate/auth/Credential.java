package io.quorate.auth;

import io.quorate.core.Bytes;
import io.quorate.core.access.Caller;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** What a call presents to authenticate. It is rechecked for as long as the call lasts. */
sealed interface Credential {

    /** No credential, or one that is ignored because authentication is off. */
    record None() implements Credential {}

    /** A malformed, forged or unknown credential. */
    record Invalid() implements Credential {}

    /**
     * A verified client certificate, which may name a user.
     *
     * <p>A certificate that names no existing user normally makes the caller anonymous. But if any
     * user in the cluster has their own default keyspace (a "home"), such a certificate is refused.
     * Otherwise a user who presented the wrong certificate would silently work in the cluster's
     * default keyspace instead of their home.
     */
    record Certificate(Optional<String> user, List<String> fingerprints) implements Credential {}

    /**
     * @param sha256 the API key's SHA-256 in hex. It is a string because a string caches its {@code
     *     hashCode()}, which speeds up map lookups
     */
    record ApiKey(String sha256) implements Credential {

        static ApiKey of(Bytes sha256) {
            return new ApiKey(HexFormat.of().formatHex(sha256.toArray()));
        }
    }

    /**
     * The claims of a token whose signature was verified.
     *
     * @param expiresMillis the expiry time, by the wall clock of the member that signed the token
     * @param renewedUntilMillis the time to which this member has extended the token's expiry.
     *     Present only for a sliding token, which is extended each time it is used
     */
    record Token(
            long epoch, Caller caller, long expiresMillis, Optional<AtomicLong> renewedUntilMillis)
            implements Credential {

        static Token of(Tokens.Expiry expiry, long epoch, Caller caller, long expiresMillis) {
            return new Token(
                    epoch,
                    caller,
                    expiresMillis,
                    expiry == Tokens.Expiry.SLIDING
                            ? Optional.of(new AtomicLong(expiresMillis))
                            : Optional.empty());
        }

        Tokens.Expiry expiry() {
            return renewedUntilMillis.isPresent() ? Tokens.Expiry.SLIDING : Tokens.Expiry.FIXED;
        }
    }

    /**
     * A verified token of the identity provider.
     *
     * @param keyThumbprint identifies the provider's key that signed the token
     */
    record Jwt(Caller caller, long expiresMillis, String keyThumbprint) implements Credential {}

    /** The identity of a forwarded call's caller, as stated by the forwarding member. */
    record Forwarded(Caller caller) implements Credential {}
}
