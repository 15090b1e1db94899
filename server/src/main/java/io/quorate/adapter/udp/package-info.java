/**
 * Runs the failure detector of {@code core.swim} on the node's event loop, over UDP. This package
 * must not depend on another adapter. It does no DNS lookups, but reuses the addresses of the TCP
 * links between members. Start with {@link io.quorate.adapter.udp.FailureDetector}.
 */
package io.quorate.adapter.udp;
