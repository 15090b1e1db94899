package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Tags;
import io.quorate.adapter.tls.HandshakeFailure;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;

import java.util.Collection;
import java.util.Locale;

/** The metrics of certificates and handshakes. */
final class TlsMetrics {

    private TlsMetrics() {}

    static void bindTo(Meters meters, NodeTls tls, Collection<Port> exposed) {
        for (NodeTls.FileKind file : NodeTls.FileKind.values()) {
            meters.gauge(
                    "quorate.tls.certificate.expiry.timestamp.seconds",
                    "When the first certificate of a file in use expires, in Unix time",
                    Tags.of("file", file.name().toLowerCase(Locale.ROOT)),
                    () ->
                            tls.expiry(file)
                                    .map(at -> (double) at.getEpochSecond())
                                    .orElse(Double.NaN));
        }
        meters.counter(
                "quorate.tls.reload.failures",
                "How often new certificate files were refused",
                tls,
                () -> (double) tls.reloadFailures());
        meters.gauge(
                "quorate.tls.reload.failing",
                "1 while the certificate files on the disk are refused",
                () -> tls.isReloadFailing() ? 1 : 0);
        for (Port port : Port.values()) {
            meters.gauge(
                    "quorate.tls.plain.text.exposed",
                    "1 if the port takes plain text at an address that is not loopback",
                    Tags.of("port", port.word()),
                    () -> exposed.contains(port) ? 1 : 0);
            for (HandshakeFailure reason : HandshakeFailure.values()) {
                FunctionCounter.builder(
                                "quorate.tls.handshake.failures",
                                tls.port(port).failures(),
                                failures -> (double) failures.count(reason))
                        .description("Connections that a port closed before they carried anything")
                        .tags("port", port.word(), "reason", reason.name().toLowerCase(Locale.ROOT))
                        .register(meters.registry());
            }
        }
    }
}
