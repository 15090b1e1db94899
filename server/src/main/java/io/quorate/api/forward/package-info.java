/**
 * Forwards calls to the leader if only it can serve them, to a node that holds their group, or to
 * the member that they name. This package must not know how they are served.
 *
 * <p>Start reading at {@link io.quorate.api.forward.LeaderForwarder}.
 */
package io.quorate.api.forward;
