package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.Port;
import io.quorate.boot.NodeFlags;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The flags of TLS. */
final class TlsSettingsTest {

    private static KvdConfig config(String flags) {
        return NodeFlags.config(List.of(flags.split(" ")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --id=n1                                    | [OFF, OFF, OFF]
                    --tls-dir=d                                | [ONLY, ONLY, ONLY]
                    --http-tls-dir=d                           | [OFF, OFF, ONLY]
                    --tls-dir=d --peer-tls=both --http-tls=off | [ONLY, BOTH, OFF]
                    """)
    void aDirectoryTurnsTlsOn(String flags, String modes) {
        assertEquals(
                modes, Stream.of(Port.values()).map(config(flags).tls()::mode).toList().toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --peer-tls=on         | --peer-tls: 'on' is none of off, both, only
                    --client-tls=both     | --client-tls: both needs --tls-dir
                    --http-tls=only       | --http-tls: only needs --tls-dir
                    --client-ca=f         | --client-ca: needs --tls-dir
                    --client-certs=demand | --client-certs: demand needs --tls-dir, and TLS \
                    for clients
                    --cert-names=dns      | --cert-names: 'dns' is none of uri, cn
                    """)
    void aFlagThatCannotWorkIsRefused(String flag, String message) {
        var action = KvdCommandLine.read(List.of(flag), Map.of());
        String text = assertInstanceOf(KvdCommandLine.Action.UsageError.class, action).text();
        assertTrue(text.contains(message), text);
    }

    @Test
    void onlyPlainTextBeyondLoopbackGetsAWarning() {
        String open = "--client-listen=0.0.0.0:7101";
        String warning =
                "this node takes plain text beyond loopback (client 0.0.0.0:7101): others on the"
                        + " network can read and change it. Set ";
        assertEquals(Optional.empty(), PlainTextPorts.warning(config("--http-listen=localhost:1")));
        assertEquals(Optional.empty(), PlainTextPorts.warning(config(open + " --tls-dir=d")));
        assertEquals(Optional.of(warning + "--tls-dir"), PlainTextPorts.warning(config(open)));
        assertEquals(
                Optional.of(warning + "--client-tls only"),
                PlainTextPorts.warning(config(open + " --tls-dir=d --client-tls=both")));
    }
}
