/**
 * Forwards calls to the leader, to a node that holds their group, or to the member that they name.
 * This package must not know how a call's route is decided, or how the call is served.
 *
 * <p>Start reading at {@link io.quorate.api.forward.Forwarder}.
 */
package io.quorate.api.forward;
