package io.quorate.core.state.table;

import io.quorate.core.access.Owner;
import io.quorate.core.command.Command;

/**
 * A registered client, whose changes take effect exactly once.
 *
 * @param ttlNanos how long the client stays registered after its last command
 * @param deadline the log time at which the client expires
 * @param last the client's highest sequence number that was applied or refused
 * @param lowest the lowest sequence number whose outcome is cached
 * @param user the owner's id; 0 if it has no owner
 */
record RegisteredClient(
        Command.Order order, long ttlNanos, long deadline, long last, long lowest, long user) {

    static RegisteredClient registered(Command.RegisterClient command, long now, Owner owner) {
        long ttl = command.ttlNanos();
        return new RegisteredClient(command.order(), ttl, now + ttl, 0, 1, owner.user());
    }

    /** The client with its time to live renewed at this time. */
    RegisteredClient renewed(long now) {
        return new RegisteredClient(
                order, ttlNanos, Math.max(deadline, now + ttlNanos), last, lowest, user);
    }

    /** The client after one more change. */
    RegisteredClient afterWrite(long sequence, long lowestUnanswered) {
        return new RegisteredClient(
                order,
                ttlNanos,
                deadline,
                Math.max(last, sequence),
                Math.max(lowest, lowestUnanswered),
                user);
    }
}
