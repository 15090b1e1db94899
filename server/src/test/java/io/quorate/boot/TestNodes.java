package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.Await;
import io.quorate.adapter.tls.TestCertificate;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.wire.Address;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;

/**
 * The whole nodes of one cluster in this JVM, and connections to them. Nodes count from 1. Closing
 * it fails the test if a node has met a fatal error.
 */
public final class TestNodes implements AutoCloseable {

    public final TestCertificate ca = TestCertificate.ca("ca");

    private final Path directory;
    private final List<List<String>> flags;
    private final Map<Integer, KvdConfig> configs = new TreeMap<>();
    private final Map<Integer, Node> running = new TreeMap<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();

    /** Nothing runs yet. Each node has a certificate of one CA, in case it starts with TLS. */
    public TestNodes(Path directory, int size) throws IOException {
        this.directory = directory;
        this.flags = NodeFlags.ofCluster(directory, size);
        for (int node = 1; node <= size; node++) ca.node("n" + node).writeTo(files(node), ca);
    }

    public Path files(int node) {
        return directory.resolve("tls-n" + node);
    }

    /** Starts a node or restarts it. The flags replace its usual ones, for this start. */
    public KvdConfig start(int node, String... more) throws StartupException {
        stop(node);
        var all = new ArrayList<>(flags.get(node - 1));
        for (String flag : more) {
            all.removeIf(its -> its.startsWith(flag.split("=")[0] + "="));
            all.add(flag);
        }
        configs.put(node, NodeFlags.config(all));
        running.put(node, Node.start(config(node), HostProcess.dedicated(fatal::add)));
        return config(node);
    }

    /** The same with this mode of TLS on its client and peer ports. */
    public KvdConfig startWithTls(int node, String mode, String... more) throws StartupException {
        var tls =
                Stream.of("--tls-dir=" + files(node), "--client-tls=" + mode, "--peer-tls=" + mode);
        return start(node, Stream.concat(tls, Stream.of(more)).toArray(String[]::new));
    }

    public void startAll() throws StartupException {
        for (int node = 1; node <= flags.size(); node++) start(node);
    }

    public void stop(int node) {
        if (running.containsKey(node)) running.remove(node).close();
    }

    /** Of its last start, or the usual one before the first. */
    public KvdConfig config(int node) {
        return configs.computeIfAbsent(node, _ -> NodeFlags.config(flags.get(node - 1)));
    }

    public Address clientPort(int node) {
        return config(node).addresses().clientListen();
    }

    public EventLoop eventLoop(int node) {
        return running.get(node).eventLoop();
    }

    /** Gives a running node other files. */
    public void replace(int node, TestCertificate own, TestCertificate... cas) throws IOException {
        own.writeTo(files(node), cas);
        running.get(node).reloadCertificates();
    }

    public ManagedChannel plain(Address to) {
        return channel(to, InsecureChannelCredentials.create());
    }

    /** With gRPC's own TLS, which checks the host name. */
    public ManagedChannel secure(Address to, KeyManager... own)
            throws GeneralSecurityException, IOException {
        var tls = TlsChannelCredentials.newBuilder().trustManager(ca.trust().getTrustManagers());
        return channel(to, (own.length == 0 ? tls : tls.keyManager(own)).build());
    }

    private ManagedChannel channel(Address to, ChannelCredentials credentials) {
        channels.add(NettyChannelBuilder.forTarget(to.toString(), credentials).build());
        return channels.getLast();
    }

    /** The whole response to a request, which lacks only its last lines. */
    public String https(int node, TestCertificate trusted, String request) throws Exception {
        Address to = config(node).addresses().httpListen();
        return exchange(
                trusted.client().getSocketFactory().createSocket(to.host(), to.port()),
                "kv.example",
                request);
    }

    public String http(int node, String request) throws IOException {
        Address to = config(node).addresses().httpListen();
        return exchange(new Socket(to.host(), to.port()), "localhost", request);
    }

    private static String exchange(Socket connected, String host, String request)
            throws IOException {
        try (var socket = connected) {
            String end = "\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write((request + end).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    public double metric(int node, TestCertificate trusted, String series) throws Exception {
        return valueOf(series, https(node, trusted, "GET /metrics HTTP/1.1")).orElse(Double.NaN);
    }

    /** The value of one series in a page of metrics. Its name lacks the prefix "quorate_". */
    public static OptionalDouble valueOf(String series, String page) {
        String prefix = "quorate_" + series + " ";
        return page.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .findFirst();
    }

    public double metric(int node, String series) throws Exception {
        return metric(node, ca, series);
    }

    public void awaitReady(int node) throws Exception {
        Await.until(
                "n" + node + " is ready",
                () -> http(node, "GET /readyz HTTP/1.1").startsWith("HTTP/1.1 200"));
    }

    public void assertNoFatalError() {
        assertEquals(List.of(), fatal);
    }

    /** Closes all connections and nodes. They may be started again. */
    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
        running.values().forEach(Node::close);
        running.clear();
        assertNoFatalError();
    }
}
