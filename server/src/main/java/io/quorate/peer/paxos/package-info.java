/**
 * Translates the messages of Multi-Paxos to protobuf and back. It decides nothing. Read {@link
 * io.quorate.peer.paxos.PaxosCodec} first.
 */
package io.quorate.peer.paxos;
