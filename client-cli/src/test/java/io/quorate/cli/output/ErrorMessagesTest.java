package io.quorate.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Test;

/** What scripts read of a failure. */
final class ErrorMessagesTest {

    @Test
    void aNewerClustersReasonKeepsTheNameThatScriptsKnow() {
        assertEquals("PROTOCOL_BROKEN", ErrorMessages.reasonName(Reason.OTHER));
        assertEquals("NO_LEADER", ErrorMessages.reasonName(Reason.NO_LEADER));
    }
}
