package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;
import io.quorate.adapter.tls.HandshakeFailure;
import io.quorate.adapter.tls.NodeTls;
import io.quorate.adapter.tls.Port;

import java.time.Instant;
import java.util.Collection;

final class TlsMetrics {

    private static final String PREFIX = "quorate.tls.";

    private TlsMetrics() {}

    static void register(Meters meters, NodeTls tls, Collection<Port> exposed) {
        var node = meters.row(PREFIX, () -> tls);
        node.counter(
                "reload.failures",
                "How often new certificate files were refused",
                NodeTls::reloadFailures);
        node.flag(
                "reload.failing",
                "1 while the certificate files on the disk are refused",
                NodeTls::isReloadFailing);
        for (NodeTls.FileKind file : NodeTls.FileKind.values()) {
            meters.gauge(
                    PREFIX + "certificate.expiry.timestamp.seconds",
                    "When the first certificate of a file in use expires, in Unix time",
                    Meters.label("file", file),
                    () -> tls.expiry(file).map(TlsMetrics::unixSeconds).orElse(Double.NaN));
        }
        for (Port port : Port.values()) {
            Tags label = Meters.label("port", port);
            meters.gauge(
                    PREFIX + "plain.text.exposed",
                    "1 if the port takes plain text at an address that is not loopback",
                    label,
                    () -> exposed.contains(port) ? 1 : 0);
            for (HandshakeFailure reason : HandshakeFailure.values()) {
                meters.counter(
                        PREFIX + "handshake.failures",
                        "Connections that a port closed before they carried anything",
                        label.and(Meters.label("reason", reason)),
                        () -> tls.port(port).failures().count(reason));
            }
        }
    }

    private static double unixSeconds(Instant at) {
        return (double) at.getEpochSecond();
    }
}
