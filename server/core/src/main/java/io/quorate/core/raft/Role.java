package io.quorate.core.raft;

/** A server's role in its term: the three roles of Figure 4, plus pre-candidate (thesis 9.6). */
enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
}
