/**
 * Forwards calls: to the leader if only it takes them, or to the member that they name. It must not
 * know how they are served.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.relay.LeaderForwarder}.
 */
package io.quorate.adapter.grpc.relay;
