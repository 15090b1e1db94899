package io.quorate.replica.api;

import io.quorate.core.engine.PeerMessage;

/**
 * A message between two replicas of a placed group, with their numbers. A message without this
 * wrapper is between two replicas that have their nodes' ids, which is the number 0.
 */
public record AddressedMessage(int from, int to, PeerMessage message) implements PeerMessage {

    /** A message with its numbers, whether it has this wrapper or not. */
    public static AddressedMessage of(PeerMessage sent) {
        return sent instanceof AddressedMessage its ? its : new AddressedMessage(0, 0, sent);
    }

    /** The form in which this message travels to the replica with a number. */
    public PeerMessage sentTo(int replica) {
        return between(from, replica, message);
    }

    /** The form in which a message travels between the replicas with these numbers. */
    public static PeerMessage between(int from, int to, PeerMessage message) {
        return from == 0 && to == 0 ? message : new AddressedMessage(from, to, message);
    }

    @Override
    public boolean replaces(PeerMessage earlier) {
        return earlier instanceof AddressedMessage its
                && its.from == from
                && its.to == to
                && message.replaces(its.message);
    }

    @Override
    public int bytes() {
        return 16 + message.bytes();
    }
}
