/** Translates the messages of Multi-Paxos to protobuf and back. It decides nothing. */
package io.quorate.adapter.grpc.paxos;
