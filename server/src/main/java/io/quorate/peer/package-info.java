/**
 * The links between members: handshakes, the streams of messages, and where each peer is. It must
 * not know clients' calls, nor the messages of any engine.
 *
 * <p>Start reading at {@link io.quorate.peer.GrpcPeers}.
 */
package io.quorate.peer;
