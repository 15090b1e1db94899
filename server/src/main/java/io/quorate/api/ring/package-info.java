/**
 * The services of a quorum keyspace, and the wire form of its messages. This package must not know
 * how the replicas agree, nor what a causal context contains.
 *
 * <p>Start reading at {@link io.quorate.api.ring.RingKvService}.
 */
package io.quorate.api.ring;
