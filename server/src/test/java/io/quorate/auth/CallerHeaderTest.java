package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.quorate.core.access.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;

/** A member that forwards a call names its caller exactly. */
final class CallerHeaderTest {

    @Test
    void anExternalUserKeepsItsNameAndRolesWhateverTheNameHolds() {
        var sent =
                new CallerHeader(
                        Caller.external(-1, "Åda,root", List.of("ops", "shop")), "2001:db8::1");
        var headers = new Metadata();

        sent.addTo(headers);

        assertEquals(Optional.of(sent), CallerHeader.parse(headers.get(CallerHeader.KEY)));
    }

    /** 288230376151711744 is the lowest number of an external user. */
    @ParameterizedTest
    @ValueSource(strings = {"", "1,0", "-1,0,", "2,0,,61,root", "288230376151711744,0,"})
    void aMalformedHeaderNamesNobody(String text) {
        assertEquals(Optional.empty(), CallerHeader.parse(text));
    }
}
