package io.quorate.auth.oidc;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The identity provider that a member trusts.
 *
 * @param ca the CAs of the provider's certificate, in place of the JDK's
 * @param tokenFile a bearer token that the provider demands for its keys, as Kubernetes does
 */
public record OidcSettings(
        URI issuer,
        String audience,
        String userClaim,
        List<RoleRule> roles,
        Optional<Path> ca,
        Optional<Path> tokenFile) {

    /** Whether nobody on the network can change what this URL serves. */
    public static boolean isSafe(URI url) {
        return url.getHost() != null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme())
                                && List.of("127.0.0.1", "[::1]", "localhost")
                                        .contains(url.getHost())));
    }
}
