/**
 * The digest of the live state, by which replicas detect corruption and divergence. It knows the
 * layout of rows, and must not know how commands are applied or how digests are compared.
 *
 * <p>Start reading at {@code IncrementalDigest}; {@code DigestCoverage} says which rows count.
 */
package io.quorate.core.state.digest;
