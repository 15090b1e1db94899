package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.Command;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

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
        Command.Order order, long ttlNanos, long deadline, long last, long lowest, long user)
        implements ExpiringTable.Row {

    private static final int UNORDERED = 1;

    static RegisteredClient registered(Command.RegisterClient command, long now, Owner owner) {
        long ttl = command.ttlNanos();
        return new RegisteredClient(command.order(), ttl, now + ttl, 0, 1, owner.user());
    }

    /** The client with its time to live renewed at this time. */
    RegisteredClient renewed(long now) {
        return new RegisteredClient(
                order, ttlNanos, Math.max(deadline, now + ttlNanos), last, lowest, user);
    }

    /** A copy of this registration, updated with the sequence numbers of one more write. */
    RegisteredClient afterWrite(long sequence, long lowestUnanswered) {
        long newLast = Math.max(last, sequence);
        long newLowest = Math.max(lowest, lowestUnanswered);
        return new RegisteredClient(order, ttlNanos, deadline, newLast, newLowest, user);
    }

    @Override
    public Bytes encode() {
        var to = new RowWriter(6 * Varints.BYTES_MAX);
        to.unsignedByte(order == Command.Order.ANY ? UNORDERED : 0);
        to.varint(ttlNanos).varint(deadline).varint(last).varint(lowest);
        return (user == 0 ? to : to.varint(user)).done();
    }

    static RegisteredClient decode(Bytes row) {
        return RowReader.decode(row, "a client", RegisteredClient::read);
    }

    private static RegisteredClient read(RowReader from) {
        int flags = from.unsignedByte();
        if (flags > UNORDERED) throw from.malformed("has the unknown flags " + flags);
        return new RegisteredClient(
                flags == UNORDERED ? Command.Order.ANY : Command.Order.BY_SEQUENCE,
                from.varint(),
                from.varint(),
                from.varint(),
                from.varint(),
                from.isAtEnd() ? 0 : from.varint());
    }
}
