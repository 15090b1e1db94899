package io.quorate.adapter.tls;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.quorate.core.NodeId;
import io.quorate.wire.CertificateFileException;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The TLS setup of one node: its certificates, its three ports, and its outgoing connections.
 * Without a certificate directory it starts no thread. Safe to share between threads.
 */
public final class NodeTls implements AutoCloseable {

    private static final long RELOAD_SECONDS = 10;

    /**
     * The names that this node's certificate must contain. {@code clientHost} is the host that
     * clients are told to dial.
     */
    public record Owner(String cluster, NodeId node, String clientHost) {}

    /** The files that hold certificates. */
    public enum FileKind {
        CERTIFICATE,
        CA,
        CLIENT_CA,
        HTTP_CERTIFICATE
    }

    private final Optional<CertificateStore> own;
    private final Optional<CertificateStore> ofHttp;
    private final List<CertificateStore> stores = new ArrayList<>();
    private final VerifiedConnections verified;
    private final List<Handshaker> handshakers = new ArrayList<>();
    private final Map<Port, TlsPort> ports = new EnumMap<>(Port.class);
    private final TlsDialler toPeers;
    private final TlsDialler toClientPorts;
    private final EventExecutor reloader =
            new DefaultEventExecutor(new DefaultThreadFactory("tls-reload", true));

    /** Reads the certificates, and from then on looks for new ones every 10 seconds. */
    public static NodeTls open(TlsSettings settings, Owner owner) throws CertificateFileException {
        var tls = new NodeTls(settings, owner, PendingHandshakes.TIMEOUT);
        if (tls.stores.isEmpty()) return tls;
        // Run each reload as its own task, or an exception would silently stop all later reloads.
        Runnable reload = () -> tls.reloader.execute(tls::reload);
        var _ =
                tls.reloader.scheduleWithFixedDelay(
                        reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
        return tls;
    }

    NodeTls(TlsSettings settings, Owner owner, Duration handshakeTimeout)
            throws CertificateFileException {
        var names = new CertificateNames(owner.cluster(), settings.certNames());
        Optional<String> host =
                Optional.of(owner.clientHost()).filter(_ -> settings.client() != TlsMode.OFF);
        verified = new VerifiedConnections(names);
        var files =
                settings.directory().map(dir -> CertificateFiles.ofNode(dir, settings.clientCa()));
        own = store(files, new OwnCertificateCheck(names, owner.node(), host));
        ofHttp = store(settings.httpDirectory().map(CertificateFiles::ofServer), (_, _) -> {});
        Optional<CertificateStore> forHttp = ofHttp.or(() -> own);
        for (Port port : Port.values()) {
            TlsMode mode = settings.mode(port);
            var handshaker = handshaker(port.word(), mode, port == Port.HTTP ? forHttp : own);
            ports.put(
                    port,
                    new TlsPort(port, mode, settings.clientCerts(), handshaker, handshakeTimeout));
        }
        toPeers = new TlsDialler(settings.peer(), handshaker("link", settings.peer(), own));
        toClientPorts =
                new TlsDialler(settings.client(), handshaker("dial", settings.client(), own));
    }

    private Optional<CertificateStore> store(
            Optional<CertificateFiles.Source> source, CertificateStore.Check check)
            throws CertificateFileException {
        if (source.isEmpty()) return Optional.empty();
        stores.add(new CertificateStore(source.get(), check));
        return Optional.of(stores.getLast());
    }

    private Optional<Handshaker> handshaker(
            String name, TlsMode mode, Optional<CertificateStore> store) {
        if (mode == TlsMode.OFF) return Optional.empty();
        handshakers.add(new Handshaker("tls-" + name, store.orElseThrow(), verified));
        return Optional.of(handshakers.getLast());
    }

    public TlsPort port(Port port) {
        return ports.get(port);
    }

    /** Adds TLS to connections to the peer ports of other members. */
    public TlsDialler toPeers() {
        return toPeers;
    }

    /** Adds TLS to connections to the client port of any member, including this node. */
    public TlsDialler toClientPorts() {
        return toClientPorts;
    }

    /** Reloads changed files, and closes the connections that are no longer trusted. Blocks. */
    public synchronized void reload() {
        stores.forEach(CertificateStore::reload);
        own.map(CertificateStore::current).ifPresent(verified::verifyAll);
    }

    /** The earliest expiry among a file's certificates; empty if this node has no such file. */
    public Optional<Instant> expiry(FileKind kind) {
        Optional<TlsContext> now =
                (kind == FileKind.HTTP_CERTIFICATE ? ofHttp : own).map(CertificateStore::current);
        return switch (kind) {
            case CERTIFICATE, HTTP_CERTIFICATE -> now.map(TlsContext::expiry);
            case CA ->
                    now.flatMap(TlsContext::verifier)
                            .map(verifier -> verifier.nodes().firstExpiry());
            case CLIENT_CA ->
                    now.filter(context -> context.files().clientCa().isPresent())
                            .flatMap(TlsContext::verifier)
                            .map(verifier -> verifier.users().firstExpiry());
        };
    }

    /** How often a reload has rejected new certificate files. */
    public long reloadFailures() {
        return stores.stream().mapToLong(CertificateStore::failures).sum();
    }

    /** Whether the certificate files on the disk are invalid, so that a restart would fail. */
    public boolean isReloadFailing() {
        return stores.stream().anyMatch(CertificateStore::isFailing);
    }

    @Override
    public void close() {
        if (!stores.isEmpty()) {
            var _ = reloader.shutdownGracefully(0, RELOAD_SECONDS, TimeUnit.SECONDS);
        }
        handshakers.forEach(Handshaker::close);
    }
}
