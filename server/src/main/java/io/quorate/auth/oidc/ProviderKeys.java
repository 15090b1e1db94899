package io.quorate.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;

import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.PemFile;
import io.quorate.wire.SecretFile;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * The public keys of an identity provider. Immutable.
 *
 * @param byThumbprint the usable keys, indexed by key id plus thumbprint (a hash of the key, RFC
 *     7638)
 * @param ignored the provider's unusable keys, each with the reason
 */
public record ProviderKeys(Map<String, JWK> byThumbprint, List<String> ignored) {

    public static final ProviderKeys NONE = new ProviderKeys(Map.of(), List.of());

    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    /**
     * Fetches the keys by OpenID Connect Discovery. Blocks on the network, and on reading the CA
     * file and token file that the settings name.
     */
    public static ProviderKeys fetch(OidcSettings settings) throws IOException {
        try {
            DefaultResourceRetriever http = retriever(settings);
            URI address = keysAddress(settings.issuer().toString(), http);
            if (JSONObjectUtils.parse(get(address, http)).get("keys") instanceof List<?> keys)
                return parse(keys);
            throw new IOException(address + " has no list of keys");
        } catch (ParseException
                | GeneralSecurityException
                | IllegalArgumentException
                | ClassCastException
                | NullPointerException bad) {
            throw new IOException(bad.toString(), bad);
        }
    }

    /**
     * Parses the provider's JSON Web Key Set. Skips keys of an unsupported or invalid form,
     * following RFC 7517, section 5.
     */
    private static ProviderKeys parse(List<?> set) {
        Map<String, JWK> keys = new HashMap<>();
        List<String> ignored = new ArrayList<>();
        for (int i = 0; i < set.size(); i++) {
            try {
                Map<String, Object> fields = new HashMap<>();
                ((Map<?, ?>) set.get(i)).forEach((name, value) -> fields.put((String) name, value));
                JWK key = JWK.parse(fields);
                if (!(key instanceof AsymmetricJWK asymmetric))
                    throw new JOSEException("it is not a public key");
                var _ = asymmetric.toPublicKey();
                keys.put(key.getKeyID() + " " + key.computeThumbprint(), key.toPublicJWK());
            } catch (ParseException
                    | JOSEException
                    | IllegalArgumentException
                    | IllegalStateException
                    | ClassCastException
                    | NullPointerException odd) {
                // The JOSE library throws the four unchecked exceptions caught above if a JSON
                // field of the key has a wrong type or value.
                ignored.add("key " + (i + 1) + ": " + odd.getMessage());
            }
        }
        return new ProviderKeys(Map.copyOf(keys), List.copyOf(ignored));
    }

    private static URI keysAddress(String issuer, DefaultResourceRetriever http)
            throws IOException, ParseException {
        URI discovery =
                URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
        Map<String, Object> provider = JSONObjectUtils.parse(get(discovery, http));
        if (!issuer.equals(provider.get("issuer")))
            throw new IOException(discovery + " names the issuer " + provider.get("issuer"));
        URI address = JSONObjectUtils.getURI(provider, "jwks_uri");
        if (address == null || !OidcSettings.isSafe(address))
            throw new IOException(discovery + " has no jwks_uri with https");
        return address;
    }

    private static String get(URI address, DefaultResourceRetriever http) throws IOException {
        return http.retrieveResource(address.toURL()).getContent();
    }

    private static DefaultResourceRetriever retriever(OidcSettings settings)
            throws IOException, GeneralSecurityException {
        SSLSocketFactory tls =
                settings.ca().isPresent()
                        ? trusting(settings.ca().get())
                        : HttpsURLConnection.getDefaultSSLSocketFactory();
        var http =
                new DefaultResourceRetriever(
                        TIMEOUT_MILLIS, TIMEOUT_MILLIS, RESPONSE_BYTES_MAX, true, tls);
        settings.tokenFile()
                .map(file -> SecretFile.read(file, "a token", AuthorizationHeader.TOKEN_BYTES_MAX))
                .map(token -> List.of(AuthorizationHeader.text(token.strip())))
                .ifPresent(header -> http.setHeaders(Map.of("Authorization", header)));
        return http;
    }

    private static SSLSocketFactory trusting(Path ca) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, PemFile.read(ca).trustManagers(), null);
        return context.getSocketFactory();
    }

    /** The thumbprints of the keys that may have signed a token. */
    List<String> matching(JWSHeader header) {
        JWKMatcher matcher = JWKMatcher.forJWSHeader(header);
        return byThumbprint.keySet().stream()
                .filter(thumbprint -> matcher.matches(byThumbprint.get(thumbprint)))
                .toList();
    }
}
