/**
 * Forwards a call to another node: the leader, a node with a replica of the call's group, or the
 * member that the call names. This package must not know how a call's route is decided, or how the
 * call is served.
 *
 * <p>Start reading at {@link io.quorate.api.forward.Forwarder}.
 */
package io.quorate.api.forward;
