/**
 * Multi-Paxos, as a pure {@link io.quorate.core.engine.Engine}. It knows neither Raft nor what a
 * command means. {@code docs/paxos.md} has the words, and says where it differs from the papers.
 *
 * <p>Start reading at {@code Synod}, the rules for one slot. {@code Acceptor}, {@code Proposer} and
 * {@code Learner} are the three roles, and {@code Scout} and {@code Commander} the two phases.
 */
package io.quorate.core.paxos;
