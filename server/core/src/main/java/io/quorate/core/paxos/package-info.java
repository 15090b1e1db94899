/**
 * Multi-Paxos, as a pure {@link io.quorate.core.engine.Engine}. It knows neither Raft nor what a
 * command means. {@code docs/internals/paxos.md} defines the terms, and says where it differs from
 * the papers.
 *
 * <p>Start reading at {@code Synod}, the rules for one slot, in the subpackage {@code synod}.
 * {@code Acceptor}, {@code Proposer} and {@code Learner} are the three roles, and {@code Scout} and
 * {@code Commander} the two phases. The subpackage {@code message} has the messages, and {@code
 * slot} the data structures of the log.
 */
package io.quorate.core.paxos;
