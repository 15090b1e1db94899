package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.internal.net.EndpointAddress;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostPortTest {

    @ParameterizedTest
    @ValueSource(strings = {"127.1:7101", "127.0.1:7101", "2130706433:7101", "127.0.0.1:7101"})
    void aShortAddressLeadsWhereTheWholeOneDoes(String text) {
        assertEquals("127.0.0.1:7101", EndpointAddress.parse(text).toString());
        assertEquals(text, HostPort.parse(text).toString());
    }

    @Test
    void numbersThatAreNoAddressAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> HostPort.parse("127.0.0.256:7101"));
        assertThrows(IllegalArgumentException.class, () -> HostPort.parse("1.2.3.4.5:7101"));
        assertThrows(IllegalArgumentException.class, () -> HostPort.parse("[::g]:7101"));
    }
}
