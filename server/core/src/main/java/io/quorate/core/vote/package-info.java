/** Which sets of nodes form a quorum under a membership. Must not know Raft or Paxos. */
package io.quorate.core.vote;
