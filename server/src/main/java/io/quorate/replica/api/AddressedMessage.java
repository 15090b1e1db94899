package io.quorate.replica.api;

import io.quorate.core.engine.PeerMessage;

/**
 * A message between two replicas of a placed group, with their numbers. A message without this
 * wrapper is between two replicas that have their nodes' ids, which is the number 0.
 */
public record AddressedMessage(int from, int to, PeerMessage message) implements PeerMessage {

    @Override
    public int bytes() {
        return 16 + message.bytes();
    }
}
