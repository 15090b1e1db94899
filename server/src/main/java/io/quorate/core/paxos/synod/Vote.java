package io.quorate.core.paxos.synod;

/**
 * What an acceptor has accepted last in a slot.
 *
 * @param round of the ballot in which it did
 * @param origin the round in which the value was first proposed. It names the value, and never
 *     changes
 */
public record Vote(long round, long origin) {}
