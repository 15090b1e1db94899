package io.quorate.auth.oidc;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The identity provider that a member trusts.
 *
 * @param ca a file of CA certificates that verify the provider's TLS certificate, used instead of
 *     the JDK's trust store
 * @param tokenFile a file with the bearer token to send when fetching the provider's public keys.
 *     Kubernetes requires such a token
 */
public record OidcSettings(
        URI issuer,
        String audience,
        String userClaim,
        List<RoleRule> roles,
        Optional<Path> ca,
        Optional<Path> tokenFile) {

    /**
     * Whether a URL is safe from tampering on the network: HTTPS, or HTTP to a loopback address.
     */
    public static boolean isSafe(URI url) {
        return url.getHost() != null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme())
                                && List.of("127.0.0.1", "[::1]", "localhost")
                                        .contains(url.getHost())));
    }
}
