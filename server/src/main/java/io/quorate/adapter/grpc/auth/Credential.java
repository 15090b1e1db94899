package io.quorate.adapter.grpc.auth;

import io.grpc.StatusRuntimeException;
import io.quorate.core.Bytes;
import io.quorate.core.access.Caller;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** What a call shows to prove who it is. It is checked again as long as the call lasts. */
sealed interface Credential {

    /** Nothing, or nothing that matters while users are off. */
    record None() implements Credential {}

    /** Something that this node could not check. */
    record Unchecked(Credential shown, StatusRuntimeException why) implements Credential {}

    /** Something that proves nothing. */
    record Invalid() implements Credential {}

    /**
     * A verified certificate with a user's name. If there is no such user, the caller is anonymous.
     */
    record Certificate(Optional<String> user, List<String> fingerprints) implements Credential {}

    /**
     * @param sha256 in hex, because a string computes its hash code only once
     */
    record ApiKey(String sha256) implements Credential {

        static ApiKey of(Bytes sha256) {
            return new ApiKey(HexFormat.of().formatHex(sha256.toArray()));
        }
    }

    /**
     * What a token says, after its signature was verified.
     *
     * @param expiresMillis by the wall clock of the member that signed it
     * @param renewedUntilMillis of a sliding token: its end at this member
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

    /** The word of the member that has forwarded the call. */
    record Forwarded(Caller caller) implements Credential {}
}
