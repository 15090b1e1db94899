package io.quorate.core.paxos.synod;

/**
 * An acceptor's last accepted value in a slot.
 *
 * @param round the round in which it accepted the value
 * @param origin the round in which the value was first proposed. It identifies the value, and never
 *     changes
 */
public record Vote(long round, long origin) {}
