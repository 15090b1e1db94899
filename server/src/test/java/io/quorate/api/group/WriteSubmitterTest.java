package io.quorate.api.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.auth.Permit;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.transport.FakeCall;

import org.junit.jupiter.api.Test;

import java.util.List;

final class WriteSubmitterTest {

    private final ServiceFixture served = new ServiceFixture();

    private FakeCall<Long> put(String value) {
        var call = new FakeCall<Long>();
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("k"), Bytes.utf8(value));
        served.writes.write(
                Permit.ANONYMOUS,
                new ClientWrite<>(put, _ -> true, (_, standing) -> standing.revision()),
                call);
        return call;
    }

    @Test
    void aWriteWhoseCallHasEndedDoesNotReachTheLog() {
        long before = served.state.revision();
        FakeCall<Long> newer = put("newer");
        put("given up").cancel();

        served.settle();

        assertEquals(List.of(before + 1), newer.responses);
        assertEquals(before + 1, served.state.revision());
    }
}
