package io.quorate.auth.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.quorate.wire.AuthorizationHeader;

import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Verifies a JSON Web Token as RFC 8725 advises, and finds its user and roles. Thread-safe. */
public record JwtVerifier(OidcSettings settings, InstantSource clock) {

    /**
     * The size limit of a user's name. This limit and {@link #ROLES_MAX} are low, because the name
     * and the roles are copied into every log entry that the user writes.
     */
    private static final int NAME_BYTES_MAX = 255;

    private static final int ROLES_MAX = 16;

    /**
     * How far the identity provider's clock may be ahead of this node's. Applies to a token's
     * not-before time, but not to its expiry.
     */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    public sealed interface Verdict {

        record Valid(String name, List<String> roles, Instant expires, String keyThumbprint)
                implements Verdict {}

        /**
         * The token is malformed, has the wrong issuer, or is not signed by the key that it names.
         */
        record Forged(String why) implements Verdict {}

        /**
         * The token's signature is valid, but its claims give no access: for example, it has
         * expired, is for another audience, or maps to no role.
         */
        record Refused(String why) implements Verdict {}

        /**
         * None of the signing keys fetched from the identity provider fits the token. The provider
         * may have added the token's key since the last fetch.
         */
        record UnknownKey() implements Verdict {}
    }

    public Verdict verify(String text, ProviderKeys keys) {
        if (text.length() > AuthorizationHeader.TOKEN_BYTES_MAX)
            return new Verdict.Forged(
                    "it has more than " + AuthorizationHeader.TOKEN_BYTES_MAX + " bytes");
        try {
            return verify(SignedJWT.parse(text), keys);
        } catch (ParseException
                | IllegalArgumentException
                | ClassCastException
                | NullPointerException malformed) {
            // Besides ParseException, the JWT library throws the three unchecked exceptions caught
            // above if certain fields of the token have the wrong type.
            return new Verdict.Forged("it is no signed JWT");
        }
    }

    private Verdict verify(SignedJWT token, ProviderKeys keys) throws ParseException {
        JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm)
                && !JWSAlgorithm.Family.EC.contains(algorithm))
            return new Verdict.Forged("its algorithm is neither RSA nor ECDSA");
        JWTClaimsSet claims = token.getJWTClaimsSet();
        if (!settings.issuer().toString().equals(claims.getIssuer()))
            return new Verdict.Forged("its issuer is not " + settings.issuer());
        List<String> candidates = keys.matching(token.getHeader());
        for (String thumbprint : candidates) {
            if (isSignedBy(token, (AsymmetricJWK) keys.byThumbprint().get(thumbprint)))
                return whyNot(claims)
                        .<Verdict>map(Verdict.Refused::new)
                        .orElseGet(() -> user(claims, thumbprint));
        }
        return candidates.isEmpty() || token.getHeader().getKeyID() == null
                ? new Verdict.UnknownKey()
                : new Verdict.Forged("its signature is wrong");
    }

    /**
     * Whether this key signed the token. An unsuitable key, such as one on another elliptic curve,
     * gives false instead of an exception, so that the caller goes on to try the other keys.
     */
    private static boolean isSignedBy(SignedJWT token, AsymmetricJWK key) {
        try {
            var factory = new DefaultJWSVerifierFactory();
            return token.verify(factory.createJWSVerifier(token.getHeader(), key.toPublicKey()));
        } catch (JOSEException unfit) {
            return false;
        }
    }

    private Optional<String> whyNot(JWTClaimsSet claims) {
        Instant now = clock.instant();
        if (!claims.getAudience().contains(settings.audience()))
            return Optional.of("its audience is " + claims.getAudience());
        if (claims.getExpirationTime() == null) return Optional.of("it has no expiry");
        if (!now.isBefore(claims.getExpirationTime().toInstant()))
            return Optional.of("it has expired at " + claims.getExpirationTime().toInstant());
        if (claims.getNotBeforeTime() != null
                && now.plus(CLOCK_SKEW).isBefore(claims.getNotBeforeTime().toInstant()))
            return Optional.of("it is not valid before " + claims.getNotBeforeTime().toInstant());
        return Optional.empty();
    }

    private Verdict user(JWTClaimsSet claims, String thumbprint) {
        Map<String, Object> all = claims.getClaims();
        if (!(all.get(settings.userClaim()) instanceof String name)
                || name.isEmpty()
                || !UTF_8.newEncoder().canEncode(name)
                || name.getBytes(UTF_8).length > NAME_BYTES_MAX)
            return new Verdict.Refused(
                    "its claim %s is no text of 1 to %d bytes"
                            .formatted(settings.userClaim(), NAME_BYTES_MAX));
        // Reject an unverified email address: some providers let users enter any address.
        if (!String.valueOf(all.getOrDefault("email_verified", true)).equals("true") && usesEmail())
            return new Verdict.Refused("the email of " + name + " is not verified");
        List<String> roles =
                settings.roles().stream()
                        .filter(rule -> rule.matches(all))
                        .map(RoleRule::role)
                        .distinct()
                        .sorted()
                        .toList();
        if (roles.isEmpty() || roles.size() > ROLES_MAX)
            return new Verdict.Refused(
                    "--oidc-roles gives %s %d roles, not 1 to %d%s"
                            .formatted(name, roles.size(), ROLES_MAX, omittedClaims(all)));
        return new Verdict.Valid(name, roles, claims.getExpirationTime().toInstant(), thumbprint);
    }

    /**
     * Text to append to an error message, naming the claims that the identity provider left out of
     * the token. For example, Microsoft Entra ID replaces the groups claim with a reference if the
     * user is in more than 200 groups.
     */
    private static String omittedClaims(Map<String, Object> claims) {
        return claims.get("_claim_names") instanceof Map<?, ?> omitted
                ? "; the provider has left out the claims " + omitted.keySet()
                : "";
    }

    private boolean usesEmail() {
        return settings.userClaim().equals("email")
                || settings.roles().stream().anyMatch(rule -> rule.claim().equals("email"));
    }
}
