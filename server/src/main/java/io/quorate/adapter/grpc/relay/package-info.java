/**
 * Hands calls that only the leader takes on to the leader. It must not know how the leader serves
 * them.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.relay.HandingOn}.
 */
package io.quorate.adapter.grpc.relay;
