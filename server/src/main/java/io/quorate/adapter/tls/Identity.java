package io.quorate.adapter.tls;

import java.util.List;
import java.util.Optional;

/**
 * The identity in a verified certificate: a node, a user, or neither.
 *
 * @param node the id of a node that was certified for this cluster. The node need not be in the
 *     current membership
 * @param user the user name, without control characters
 * @param fingerprints one for each valid encoding of the certificate. The same certificate can be
 *     encoded in several ways, and the CA may have used any of them
 */
public record Identity(Optional<String> node, Optional<String> user, List<String> fingerprints) {}
