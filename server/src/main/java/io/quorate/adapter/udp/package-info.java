/**
 * Runs the failure detector of {@code core.swim} on the node's event loop, over UDP. It must not
 * know another adapter, and looks no name up: the links between the members lend it their
 * addresses. Start with {@link io.quorate.adapter.udp.FailureDetector}.
 */
package io.quorate.adapter.udp;
