/**
 * Single-decree Paxos: ballots, votes, and the rules that choose the value of one slot. This
 * package must not know messages, the disk or time. Start reading at {@code Synod}.
 */
package io.quorate.core.paxos.synod;
