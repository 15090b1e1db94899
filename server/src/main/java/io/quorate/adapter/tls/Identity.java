package io.quorate.adapter.tls;

import java.util.List;
import java.util.Optional;

/**
 * Whom a verified certificate names. It names a node, a user, or nobody.
 *
 * @param node the id of a node of this cluster, which need not be a member
 * @param user has no control characters
 * @param fingerprints those of all forms in which its CA may have issued the certificate
 */
public record Identity(Optional<String> node, Optional<String> user, List<String> fingerprints) {}
