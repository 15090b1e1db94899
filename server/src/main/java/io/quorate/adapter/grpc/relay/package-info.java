/**
 * Forwards calls to the leader if only it can serve them, or to the member that they name. This
 * package must not know how they are served.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.relay.LeaderForwarder}.
 */
package io.quorate.adapter.grpc.relay;
