package io.quorate.core.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class LimitsTest {

    @Test
    void allowsKeysAndValuesUpToTheirLimits() {
        assertEquals(Optional.empty(), Limits.whyInvalid(put(1, 0)));
        assertEquals(
                Optional.empty(),
                Limits.whyInvalid(put(Limits.KEY_BYTES_MAX, Limits.VALUE_BYTES_MAX)));
        assertEquals(
                Optional.empty(),
                Limits.whyInvalid(new Command.Delete(1, bytes(Limits.KEY_BYTES_MAX))));
    }

    @Test
    void saysWhyACommandMustNotBeProposed() {
        assertEquals(Optional.of("the key is empty"), Limits.whyInvalid(put(0, 1)));
        assertEquals(
                Optional.of("the key has 8193 bytes, and the limit is 8192"),
                Limits.whyInvalid(put(8_193, 1)));
        assertEquals(
                Optional.of("the value has 1572865 bytes, and the limit is 1572864"),
                Limits.whyInvalid(put(1, 1_572_865)));
        assertEquals(
                Optional.of("the key is empty"),
                Limits.whyInvalid(new Command.Delete(1, Bytes.EMPTY)));
    }

    @Test
    void saysWhyAClientsCommandMustNotBeProposed() {
        var id = Optional.of("a client's id is 1 to 2^63 - 1");
        assertEquals(id, Limits.whyInvalid(new Command.KeepAliveClient(0)));
        assertEquals(id, Limits.whyInvalid(new Command.UnregisterClient(-1)));
        assertEquals(id, Limits.whyInvalid(once(0, 1, 1)));
        assertEquals(Optional.empty(), Limits.whyInvalid(once(1, 1, 1)));
        assertEquals(Optional.empty(), Limits.whyInvalid(once(1, Limits.SEQUENCE_MAX, 1)));
        var sequence = Optional.of("a sequence is at least 1 and less than 2^62");
        assertEquals(sequence, Limits.whyInvalid(once(1, 0, 0)));
        assertEquals(sequence, Limits.whyInvalid(once(1, Limits.SEQUENCE_MAX + 1, 1)));
        var lowest =
                Optional.of(
                        "the lowest unanswered sequence is between 1 and the write's own sequence");
        assertEquals(lowest, Limits.whyInvalid(once(1, 5, 0)));
        assertEquals(lowest, Limits.whyInvalid(once(1, 5, 6)));
        var badPut = CommandCodec.encode(put(0, 1));
        assertEquals(
                Optional.of("the key is empty"),
                Limits.whyInvalid(new Command.Once(1, 1, 1, badPut)));
        var ttl = Optional.of("a time to live is 1 to 2592000 seconds");
        assertEquals(ttl, Limits.whyInvalid(register(999_999_999L)));
        assertEquals(Optional.empty(), Limits.whyInvalid(register(1_000_000_000L)));
        assertEquals(Optional.empty(), Limits.whyInvalid(register(2_592_000_000_000_000L)));
        assertEquals(ttl, Limits.whyInvalid(register(2_592_000_000_000_001L)));
        var ofLease = Optional.of("a time to live is 1 to 9000000000 seconds");
        for (long nanos : new long[] {0, -1, Limits.LEASE_TTL_NANOS_MAX + 1, Long.MAX_VALUE})
            assertEquals(ofLease, Limits.whyInvalid(new Command.GrantLease(0, nanos)));
        var lease = Optional.of("a lease's id is less than 2^63");
        var owner = Optional.of("the id of a lease that clients use is less than 2^62");
        assertEquals(owner, Limits.whyInvalid(new Command.GrantLease(-1, 1_000_000_000L)));
        assertEquals(lease, Limits.whyInvalid(new Command.RevokeLease(-1)));
        assertEquals(
                Optional.of("clients cannot set the time"),
                Limits.whyInvalid(new Command.Clock(1)));
    }

    private static Command once(long client, long sequence, long lowest) {
        return new Command.Once(client, sequence, lowest, CommandCodec.encode(put(1, 1)));
    }

    private static Command register(long ttlNanos) {
        return new Command.RegisterClient(ttlNanos, Command.Order.ANY);
    }

    @Test
    void allowsAnEmptyBoundOfARange() {
        assertEquals(Optional.empty(), Limits.whyInvalidBound(Bytes.EMPTY));
        assertEquals(
                Optional.of("the key has 8193 bytes, and the limit is 8192"),
                Limits.whyInvalidBound(bytes(8_193)));
    }

    private static Command put(int keyBytes, int valueBytes) {
        return new Command.Put(Keyspaces.DEFAULT, bytes(keyBytes), bytes(valueBytes));
    }

    private static Bytes bytes(int size) {
        return Bytes.wrap(new byte[size]);
    }
}
