/**
 * The services of a quorum keyspace, and the wire form of its messages. It must not know how the
 * replicas agree, nor what a context contains.
 *
 * <p>Start reading at {@link io.quorate.api.ring.RingKvService}.
 */
package io.quorate.api.ring;
