/**
 * The gRPC services of a quorum (leaderless) keyspace, and the conversion of its messages to and
 * from protobuf. This package must not depend on how the replicas agree. It also treats a causal
 * context (the token that tells which versions of a key a client has read) as opaque.
 *
 * <p>Start reading at {@link io.quorate.api.ring.RingKvService}.
 */
package io.quorate.api.ring;
