package io.quorate.simulation.client;

import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;

/**
 * The client id and sequence number of a write, which stay the same in every retry.
 *
 * @param by whose write it is
 * @param client its id by then
 */
public record WriteSequence(
        ExactlyOnceClient by, long client, long sequence, long lowestUnanswered) {

    Command once(Command.Write change) {
        return new Command.Once(client, sequence, lowestUnanswered, CommandCodec.encode(change));
    }

    @Override
    public String toString() {
        return "sequence " + sequence + " of client " + client;
    }
}
