package io.quorate.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.core.Reason;

import org.junit.jupiter.api.Test;

import java.util.Set;

/** What scripts read of a failure. */
final class ErrorMessagesTest {

    @Test
    void aNewerClustersReasonKeepsTheNameThatScriptsKnow() {
        assertEquals("PROTOCOL_BROKEN", ErrorMessages.reasonName(Reason.OTHER));
        assertEquals("NO_LEADER", ErrorMessages.reasonName(Reason.NO_LEADER));
    }

    @Test
    void adviceNamesQuorumOptionsOnlyIfTheCommandHasThem() {
        assertEquals(
                "See 'kvctl member list', or ask for fewer with --r or --w",
                ErrorMessages.advice(Reason.TOO_FEW_REPLICAS, Set.of("--w")));
        assertEquals(
                "See 'kvctl member list'",
                ErrorMessages.advice(Reason.TOO_FEW_REPLICAS, Set.of("--resume")));
    }
}
