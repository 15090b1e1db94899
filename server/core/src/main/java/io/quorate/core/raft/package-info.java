/**
 * The Raft engine, a pure machine that implements the contract of {@code core.engine}. Each file
 * owns one part of a server's state and names the sections of the paper that it implements. {@code
 * docs/internals/raft.md} maps the paper to the code and says where this engine differs.
 *
 * <p>This package must not know other engines, the state machine, the journal, gRPC, a clock or a
 * thread. Start reading at {@link io.quorate.core.raft.RaftEngine}, then {@code RaftState}, {@code
 * Election}, {@code Follower} and {@code Replication}.
 */
package io.quorate.core.raft;
