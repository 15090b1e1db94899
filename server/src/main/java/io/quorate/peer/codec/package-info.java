/**
 * Translates messages between members to protobuf and back, and refuses malformed ones. It covers
 * the messages about snapshots, state digests, quorum keyspaces and standby sites. It must not
 * depend on connections or threads.
 *
 * <p>Start reading at {@link io.quorate.peer.codec.PeerCodecs}, which lists all kinds of messages.
 */
package io.quorate.peer.codec;
