package io.quorate.auth;

import static java.util.function.Predicate.not;

import io.grpc.StatusRuntimeException;
import io.quorate.call.AccessErrors;
import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.StoredKey;
import io.quorate.core.access.User;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.transport.RemoteEnd;
import io.quorate.wire.AuthorizationHeader;

import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Authenticates calls: maps a credential to a user. Runs on the event loop. */
final class Authenticator {

    private record KeyOfUser(Caller user, long expiresMillis) {}

    private final KnownRights known;
    private final RightsSync sync;
    private final Tokens tokens;
    private final InstantSource clock;
    private Optional<OidcTokens> oidc = Optional.empty();

    private Accounts indexed = Accounts.NONE;
    private boolean hasHomes;
    private final Map<String, User> byName = new HashMap<>();
    private final Map<String, KeyOfUser> byApiKey = new HashMap<>();

    /** Caches verified API keys, to avoid a hash per call. Invalid keys are not cached. */
    private final Map<String, Credential> usedApiKeys = new HashMap<>();

    Authenticator(KnownRights known, RightsSync sync, Tokens tokens, InstantSource clock) {
        this.clock = clock;
        this.known = known;
        this.sync = sync;
        this.tokens = tokens;
    }

    /** Accepts the tokens of an identity provider. Call it before the first request. */
    void trust(OidcTokens provider) {
        oidc = Optional.of(provider);
    }

    /**
     * Reads a client's credential from its authorization header or its certificate. Calls back at
     * once, unless a token has to be verified.
     */
    void read(
            Optional<String> header,
            RemoteEnd remote,
            String address,
            Consumer<StatusRuntimeException> refused,
            Consumer<Credential> then) {
        Optional<Credential> ready = known(header, remote);
        if (ready.isPresent()) {
            then.accept(ready.get());
            return;
        }
        String secret = secret(header.orElseThrow());
        Optional<Tokens.Signed> token = tokens.parse(secret);
        if (token.isPresent()) verify(token.get(), address, refused, then);
        else if (!isJwt(secret)) then.accept(new Credential.Invalid());
        else if (known.clusterVersion() < ClusterVersion.WITH_SINGLE_SIGN_ON)
            refused.accept(AccessErrors.needsUpgrade("single sign-on"));
        else oidc.orElseThrow().verify(secret, address, refused, then);
    }

    /**
     * Whether a secret is treated as a JWT from the identity provider. A dot is enough to tell,
     * because the tokens and API keys that the cluster issues never contain one.
     */
    private boolean isJwt(String secret) {
        return oidc.isPresent() && secret.indexOf('.') >= 0;
    }

    /**
     * Returns the call's credential without verifying any new token. The credential comes from the
     * authorization header, or from the client's certificate if there is no header. Empty if the
     * header holds neither an API key nor a token that was verified earlier.
     */
    Optional<Credential> known(Optional<String> header, RemoteEnd remote) {
        if (header.isEmpty()) return Optional.of(certificate(remote));
        String secret = secret(header.get());
        if (isJwt(secret)) return oidc.orElseThrow().verified(secret);
        return secret.startsWith(Secrets.API_KEY_PREFIX)
                ? Optional.of(apiKey(secret))
                : tokens.verified(secret);
    }

    private Credential apiKey(String secret) {
        index();
        Credential used = usedApiKeys.get(secret);
        if (used != null) return used;
        var key = Credential.ApiKey.of(Secrets.hashApiKey(secret));
        if (byApiKey.containsKey(key.sha256())) usedApiKeys.put(secret, key);
        return key;
    }

    private static String secret(String header) {
        return AuthorizationHeader.secret(header).orElse("");
    }

    static Credential certificate(RemoteEnd remote) {
        return remote.fingerprints().isEmpty()
                ? new Credential.None()
                : new Credential.Certificate(remote.user(), remote.fingerprints());
    }

    private void verify(
            Tokens.Signed token,
            String address,
            Consumer<StatusRuntimeException> refused,
            Consumer<Credential> then) {
        RightsSync.Listener verify =
                isCurrent -> {
                    if (tokens.hasKnownKey(token, known.first()))
                        tokens.verify(token, address, refused, then);
                    else if (isCurrent) then.accept(new Credential.Invalid());
                    else refused.accept(AccessErrors.notConfirmed());
                };
        if (tokens.hasKnownKey(token, known.first())) verify.caughtUp(true);
        else sync.catchUp(verify);
    }

    /**
     * The caller that this credential identifies; empty if the credential is not valid now.
     *
     * <p>This method does not detect that a sign-out or a password change has revoked the
     * credential. Authorization detects that later. Each revocation increments a per-user counter
     * (the "generation"), and authorization refuses a caller whose generation is out of date.
     */
    Optional<Caller> caller(Credential credential) {
        return switch (credential) {
            case Credential.None() -> Optional.of(Caller.ANONYMOUS);
            case Credential.Invalid() -> Optional.empty();
            case Credential.Forwarded(Caller caller) -> Optional.of(caller);
            case Credential.Token token ->
                    token.epoch() == known.epoch() && !tokens.hasExpired(token)
                            ? Optional.of(token.caller())
                            : Optional.empty();
            case Credential.ApiKey(String sha256) -> {
                index();
                yield Optional.ofNullable(byApiKey.get(sha256))
                        .filter(not(this::hasExpired))
                        .map(KeyOfUser::user);
            }
            case Credential.Jwt jwt ->
                    hasExpired(jwt) ? Optional.empty() : Optional.of(jwt.caller());
            case Credential.Certificate(Optional<String> user, List<String> fingerprints) -> {
                index();
                boolean isRevoked =
                        !Collections.disjoint(indexed.revokedCertificates(), fingerprints);
                Optional<Caller> named = user.map(byName::get).map(User::caller);
                // A certificate that names no known user normally counts as anonymous. But once any
                // user has their own default keyspace (a "home"), refuse such a certificate.
                // Otherwise a user who presented the wrong certificate would silently work in the
                // cluster's default keyspace instead of their home.
                if (isRevoked || (named.isEmpty() && hasHomes)) yield Optional.empty();
                yield Optional.of(named.orElse(Caller.ANONYMOUS));
            }
        };
    }

    /**
     * Whether a credential is past its expiry time, or is a JWT whose signing key the identity
     * provider has withdrawn.
     */
    boolean hasExpired(Credential credential) {
        return switch (credential) {
            case Credential.Token token -> tokens.hasExpired(token);
            case Credential.Jwt jwt -> oidc.orElseThrow().hasExpired(jwt);
            case Credential.ApiKey(String sha256) ->
                    byApiKey.containsKey(sha256) && hasExpired(byApiKey.get(sha256));
            case Credential.None _,
                    Credential.Invalid _,
                    Credential.Certificate _,
                    Credential.Forwarded _ ->
                    false;
        };
    }

    private boolean hasExpired(KeyOfUser key) {
        return key.expiresMillis() != StoredKey.NEVER && clock.millis() >= key.expiresMillis();
    }

    /**
     * Whether a credential authenticates a user. A call without a credential counts as signed in if
     * the user named {@code anonymous} has any right.
     */
    boolean isSignedIn(Credential credential) {
        Optional<Caller> caller = caller(credential);
        return caller.isPresent()
                && known.authorize(known.first(), caller.get(), RequiredPermissions::isSignedIn)
                        == Access.ALLOWED;
    }

    /**
     * The user that a credential identifies, even if a later sign-out has revoked the credential.
     */
    Optional<User> user(Credential credential) {
        return caller(credential).flatMap(known.first()::user);
    }

    boolean hasHomes() {
        index();
        return hasHomes;
    }

    @SuppressWarnings("ReferenceEquality") // Each change of the accounts makes a new instance.
    private void index() {
        if (indexed == known.first()) return;
        indexed = known.first();
        hasHomes = indexed.hasHomes();
        byName.clear();
        byApiKey.clear();
        usedApiKeys.clear();
        for (User user : indexed.users().values()) {
            byName.put(user.name(), user);
            for (Bytes stored : user.apiKeys().values()) {
                StoredKey key = StoredKey.decode(stored);
                byApiKey.put(
                        Credential.ApiKey.of(key.sha256()).sha256(),
                        new KeyOfUser(user.caller(), key.expiresMillis()));
            }
        }
    }
}
