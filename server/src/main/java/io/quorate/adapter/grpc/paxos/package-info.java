/**
 * Translates the messages of Multi-Paxos to protobuf and back. It decides nothing. Read {@link
 * io.quorate.adapter.grpc.paxos.PaxosCodec} first.
 */
package io.quorate.adapter.grpc.paxos;
