package io.quorate.adapter.tls;

import java.util.Optional;

/**
 * Whom a verified certificate names. It names a node, a user, or nobody.
 *
 * @param node the id of a node of this cluster, which need not be a member
 * @param user has no control characters
 * @param fingerprint the SHA-256 of the certificate, in lower-case hex
 */
public record Identity(Optional<String> node, Optional<String> user, String fingerprint) {}
