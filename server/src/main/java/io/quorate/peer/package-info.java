/**
 * The links between members: handshakes, the streams of messages, and each peer's address. This
 * package must not depend on client calls, or on the message types of any engine.
 *
 * <p>Start reading at {@link io.quorate.peer.GrpcPeers}.
 */
package io.quorate.peer;
