/**
 * Translates the messages between members to protobuf and back, and refuses malformed ones: those
 * of snapshots, digests, rings and standby sites. It must not know connections or threads.
 *
 * <p>Start reading at {@link io.quorate.peer.codec.PeerCodecs}, which lists all kinds of messages.
 */
package io.quorate.peer.codec;
