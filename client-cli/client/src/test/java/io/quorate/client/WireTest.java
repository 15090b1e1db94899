package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.v1.Member;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.StatusResponse;

import org.junit.jupiter.api.Test;

import java.util.Optional;

final class WireTest {

    private static final int OF_A_LATER_RELEASE = 9_999;

    @Test
    void whatOnlyANewerServerKnowsIsOther() {
        StatusResponse response =
                StatusResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setLevelValue(OF_A_LATER_RELEASE))
                        .setRoleValue(OF_A_LATER_RELEASE)
                        .setPhaseValue(OF_A_LATER_RELEASE)
                        .addMembers(Member.newBuilder().setStandingValue(OF_A_LATER_RELEASE))
                        .build();
        MemberStatus status = Wire.status("n1:7101", response);
        assertEquals(Optional.empty(), status.header().level());
        assertEquals(MemberStatus.Role.OTHER, status.role());
        assertEquals(MemberStatus.Phase.OTHER, status.phase());
        assertEquals(MemberStatus.Standing.OTHER, status.members().getFirst().standing());
    }
}
