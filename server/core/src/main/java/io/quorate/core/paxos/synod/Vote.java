package io.quorate.core.paxos.synod;

/**
 * An acceptor's last accepted value in a slot, accepted in {@code round}. {@code origin} is the
 * round in which the value was first proposed. It identifies the value, and never changes.
 */
public record Vote(long round, long origin) {}
