/**
 * Which sets of nodes form a quorum under a membership. This package must not know Raft or Paxos.
 */
package io.quorate.core.vote;
