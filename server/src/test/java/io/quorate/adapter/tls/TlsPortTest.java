package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.quorate.adapter.tls.TestCertificate.Request;
import io.quorate.adapter.tls.TlsSettings.CertNames;
import io.quorate.adapter.tls.TlsSettings.ClientCerts;
import io.quorate.core.NodeId;
import io.quorate.transport.ConnectionTracker;
import io.quorate.transport.Sockets;
import io.quorate.transport.TestEventLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Ports of n1 that echo what they get, and the ways to dial them. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TlsPortTest {

    private static final TestCertificate CA = TestCertificate.ca("ca");
    private static final TestCertificate OTHER_CA = TestCertificate.ca("other");
    private static final TestCertificate N1 = CA.node("n1");
    private static final int CONNECTIONS_MAX = 4;

    private final TestEventLoop loop = new TestEventLoop();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<Negotiated> accepted = new LinkedBlockingQueue<>();
    private Duration timeout = Duration.ofMinutes(5);
    private Optional<Path> clientCa = Optional.empty();
    private ClientCerts clientCerts = ClientCerts.ASK;
    private NodeTls tls;
    private TlsPort port;
    private ConnectionTracker connections;
    private InetSocketAddress address;
    @TempDir Path directory;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) each.close();
        loop.close();
    }

    private NodeTls tlsOf(String id, TlsMode mode, TestCertificate own, TestCertificate... cas)
            throws IOException {
        Optional<Path> files = Optional.of(own.writeTo(directory.resolve(id), cas));
        var settings =
                new TlsSettings(
                        files,
                        Optional.empty(),
                        clientCa,
                        mode,
                        mode,
                        mode,
                        clientCerts,
                        CertNames.URI);
        var made =
                new NodeTls(
                        settings,
                        new NodeTls.Owner("quorate", new NodeId(id), "127.0.0.1"),
                        timeout);
        opened.add(made);
        return made;
    }

    private void listen(Port kind, TlsMode mode) throws IOException {
        tls = tlsOf("n1", mode, N1, CA, OTHER_CA);
        port = tls.port(kind);
        connections =
                new ConnectionTracker(
                        CONNECTIONS_MAX,
                        pipeline -> pipeline.addLast(port.newHandlers()),
                        port::evictOldest);
        ChannelFactory<ServerChannel> sockets = () -> Sockets.server(connections);
        Channel listener =
                new ServerBootstrap()
                        .group(loop.loop)
                        .channelFactory(sockets)
                        .childHandler(new Echo())
                        .bind(InetAddress.getLoopbackAddress(), 0)
                        .syncUninterruptibly()
                        .channel();
        address = (InetSocketAddress) listener.localAddress();
    }

    @Sharable
    private final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof Negotiated connection) accepted.add(connection);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            var _ = context.writeAndFlush(bytes);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }

    private Socket plain() throws IOException {
        var socket = new Socket(address.getAddress(), address.getPort());
        opened.add(socket);
        return socket;
    }

    private SSLSocket secure(SSLContext client) throws IOException {
        return (SSLSocket)
                client.getSocketFactory()
                        .createSocket(plain(), "127.0.0.1", address.getPort(), true);
    }

    /** Throws unless the port has taken the connection. */
    private static void echo(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
        String answer = new String(socket.getInputStream().readNBytes(text.length()), US_ASCII);
        if (!answer.equals(text)) throw new IOException("no echo, but '" + answer + "'");
    }

    private void assertRefused(SSLContext client) {
        assertThrows(IOException.class, () -> echo(secure(client), "hello"));
    }

    private void awaitFailures(HandshakeFailure reason, long count) throws Exception {
        Await.until(count + " " + reason, () -> port.failures().count(reason) >= count);
        assertEquals(count, port.failures().count(reason));
    }

    @Test
    void bothTellsTheProtocolAndWhoHasCome() throws Exception {
        listen(Port.CLIENT, TlsMode.BOTH);
        TestCertificate app = CA.user("app");
        echo(plain(), "PRI * HTTP/2.0");
        assertEquals(Negotiated.plain(Protocol.HTTP_2), accepted.take());
        echo(plain(), "POST / HTTP/1.1");
        assertEquals(Negotiated.plain(Protocol.HTTP_1), accepted.take());
        echo(secure(CA.client()), "hello");
        assertEquals(new Negotiated(Protocol.HTTP_1, true, Optional.empty()), accepted.take());
        echo(secure(CA.client(app.keyManagers())), "hello");
        assertEquals(
                Optional.of(
                        new Identity(
                                Optional.empty(),
                                Optional.of("app"),
                                Fingerprints.ofAllForms(app.certificate()))),
                accepted.take().identity());
    }

    @Test
    void onlyRefusesPlainTextAndTellsHttpWhy() throws Exception {
        listen(Port.CLIENT, TlsMode.ONLY);
        assertThrows(IOException.class, () -> echo(plain(), "PRI * HTTP/2.0"));
        Socket curl = plain();
        curl.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
        String answer = new String(curl.getInputStream().readAllBytes(), US_ASCII);
        assertTrue(answer.matches("(?s)HTTP/1.1 400 .*\r\n\r\nthis port takes only TLS\n"), answer);
        awaitFailures(HandshakeFailure.PLAIN_TEXT, 2);
        assertEquals(List.of(), List.copyOf(accepted));
    }

    @Test
    void offRefusesTls() throws Exception {
        listen(Port.CLIENT, TlsMode.OFF);
        assertRefused(CA.client());
        awaitFailures(HandshakeFailure.TLS_OFF, 1);
    }

    @Test
    void demandRefusesAClientWithoutAValidCertificate() throws Exception {
        clientCerts = ClientCerts.DEMAND;
        listen(Port.CLIENT, TlsMode.ONLY);
        var expired = new Request("CN=app").valid(Instant.EPOCH, Instant.EPOCH);
        assertRefused(CA.client());
        assertRefused(CA.client(CA.issue(expired).keyManagers()));
        assertRefused(CA.client(TestCertificate.ca("ca").user("app").keyManagers()));
        awaitFailures(HandshakeFailure.REFUSED, 3);
        assertEquals(List.of(), List.copyOf(accepted));
    }

    @Test
    void theCaOfUsersMakesNoNodeAndThatOfNodesNoUser() throws Exception {
        TestCertificate users = TestCertificate.ca("users");
        clientCa = Optional.of(Files.writeString(directory.resolve("users.crt"), users.pem()));
        listen(Port.CLIENT, TlsMode.ONLY);
        assertRefused(CA.client(users.node("n2").keyManagers()));
        assertRefused(CA.client(CA.user("app").keyManagers()));
        echo(secure(CA.client(users.user("app").keyManagers())), "hello");
        assertEquals(Optional.of("app"), accepted.take().identity().flatMap(Identity::user));
        echo(secure(CA.client(CA.node("n2").keyManagers())), "hello");
        assertEquals(Optional.of("n2"), accepted.take().identity().flatMap(Identity::node));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void aDroppedCaEndsItsConnectionsAndItsSessions(String version) throws Exception {
        listen(Port.CLIENT, TlsMode.ONLY);
        SSLContext dropped = CA.client(OTHER_CA.user("app").keyManagers());
        List<SSLSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            sockets.add(secure(dropped));
            sockets.getLast().setEnabledProtocols(new String[] {version});
            echo(sockets.getLast(), "hello");
            assertEquals(Optional.of("app"), accepted.take().identity().flatMap(Identity::user));
        }
        assertEquals(
                sockets.getFirst().getSession().getCreationTime(),
                sockets.getLast().getSession().getCreationTime(),
                "the second has resumed the session of the first");
        Socket kept = secure(CA.client(CA.user("app").keyManagers()));
        echo(kept, "hello");

        N1.writeTo(directory.resolve("n1"), CA);
        tls.reload();
        for (Socket socket : sockets) assertEquals(-1, socket.getInputStream().read());
        assertRefused(dropped);
        echo(kept, "hello");
    }

    @Test
    @Tag("slow")
    void anExpiredCertificateEndsItsConnectionAndItsSession() throws Exception {
        listen(Port.CLIENT, TlsMode.ONLY);
        SSLContext client;
        Socket socket;
        for (long seconds = 2; ; seconds *= 2) { // A slow machine needs a longer life.
            Instant end = Instant.now().plusSeconds(seconds);
            client =
                    CA.client(
                            CA.issue(new Request("CN=app").valid(Instant.EPOCH, end))
                                    .keyManagers());
            socket = secure(client);
            try {
                echo(socket, "hello");
                break;
            } catch (IOException late) {
                assertTrue(Instant.now().plusSeconds(1).isAfter(end), late::toString);
            }
        }
        Await.until(
                "the connection ends",
                () -> {
                    tls.reload();
                    return connections.count() == 0;
                });
        assertEquals(-1, socket.getInputStream().read());
        assertRefused(client);
    }

    @Test
    void silentAndHalfFinishedHandshakesEndAtTheDeadline() throws Exception {
        timeout = Duration.ofMillis(200);
        listen(Port.PEER, TlsMode.BOTH);
        Socket silent = plain();
        Socket stuck = plain();
        stuck.getOutputStream().write(new byte[] {22, 3, 1, 1, 0, 1});
        assertEquals(-1, silent.getInputStream().read());
        assertEquals(-1, stuck.getInputStream().read());
        awaitFailures(HandshakeFailure.TIMEOUT, 2);
        assertEquals(0, port.failures().count(HandshakeFailure.REFUSED));
    }

    @Test
    void atAFullPortStrangersGoOldestFirstAndMembersStay() throws Exception {
        listen(Port.PEER, TlsMode.ONLY);
        SSLContext n2 = CA.client(CA.node("n2").keyManagers());
        List<Socket> members = new ArrayList<>(List.of(secure(n2)));
        echo(members.getFirst(), "hello");
        Socket user = secure(CA.client(CA.user("app").keyManagers()));
        echo(user, "hello");
        for (Socket stranger : List.of(user, plain(), plain())) {
            members.add(secure(n2));
            echo(members.getLast(), "hello");
            assertEquals(-1, stranger.getInputStream().read());
        }
        assertEquals(-1, plain().getInputStream().read());
        for (Socket member : members) echo(member, "still here");
        assertEquals(3, port.failures().count(HandshakeFailure.EVICTED));
        assertEquals(1, connections.refused());
    }

    /** In TLS 1.3, each further handshake of the JDK is a KeyUpdate that demands an answer. */
    @Test
    @Tag("slow")
    void aClientThatDemandsNewKeysAndReadsNoneIsClosed() throws Exception {
        listen(Port.CLIENT, TlsMode.ONLY);
        SSLSocket client = secure(CA.client());
        echo(client, "hello");
        loop.run(
                () -> connections.open().getFirst().config().setOption(ChannelOption.SO_SNDBUF, 1));
        assertThrows(
                IOException.class,
                () -> {
                    while (connections.count() > 0) client.startHandshake();
                    echo(client, "hello");
                });
    }

    @Test
    void aClientOfTls12GetsNoSecondHandshake() throws Exception {
        listen(Port.CLIENT, TlsMode.ONLY);
        SSLSocket client = secure(CA.client());
        client.setEnabledProtocols(new String[] {"TLSv1.2"});
        echo(client, "hello");
        assertThrows(
                IOException.class,
                () -> {
                    client.startHandshake();
                    echo(client, "hello");
                });
    }

    /** A connection that this test has opened, and "tls", "plain" or why it failed. */
    private record Dialled(Channel connection, String result) {}

    private Dialled dial(TlsDialler dialler, String node) throws Exception {
        var result = new CompletableFuture<String>();
        var listener =
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void userEventTriggered(ChannelHandlerContext context, Object event) {
                        if (event instanceof Negotiated is)
                            result.complete(is.isEncrypted() ? "tls" : "plain");
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        result.complete(TlsFailures.explain(cause).orElse(cause.toString()));
                    }
                };
        Channel connection =
                new Bootstrap()
                        .group(loop.loop)
                        .channel(Sockets.client())
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel socket) {
                                        socket.pipeline()
                                                .addLast(
                                                        dialler.newHandler(
                                                                Optional.of(new NodeId(node))),
                                                        listener);
                                    }
                                })
                        .connect(address)
                        .sync()
                        .channel();
        return new Dialled(connection, result.get());
    }

    @Test
    void aDiallerDemandsTheNodeAndABadCertificateNeverLeadsToPlainText() throws Exception {
        listen(Port.PEER, TlsMode.BOTH);
        TlsDialler n2 = tlsOf("n2", TlsMode.BOTH, CA.node("n2"), CA).toPeers();
        assertEquals("the certificate there names n1, not n3", dial(n2, "n3").result());
        assertEquals("tls", dial(n2, "n1").result());
        TlsDialler n4 = tlsOf("n4", TlsMode.BOTH, OTHER_CA.node("n4"), OTHER_CA).toPeers();
        for (int attempt = 0; attempt < 2; attempt++) {
            String result = dial(n4, "n1").result();
            assertTrue(
                    result.endsWith("'CN=n1' is not signed by a CA in " + directory + "/n4/ca.crt"),
                    result);
        }
    }

    @Test
    void onlyBothDialsPlainTextAndOnlyUntilTheLastConnectionEnds() throws Exception {
        String noTls = "the other end does not speak TLS";
        var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Server ofOlderRelease = NettyServerBuilder.forAddress(loopback).build().start();
        opened.add(ofOlderRelease::shutdownNow);
        address = new InetSocketAddress(loopback.getAddress(), ofOlderRelease.getPort());
        TlsDialler only = tlsOf("n3", TlsMode.ONLY, CA.node("n3"), CA).toPeers();
        assertEquals(noTls, dial(only, "n1").result());
        assertEquals(noTls, dial(only, "n1").result());

        TlsDialler both = tlsOf("n2", TlsMode.BOTH, CA.node("n2"), CA).toPeers();
        assertEquals(noTls, dial(both, "n1").result());
        List<Dialled> plain = List.of(dial(both, "n1"), dial(both, "n1"));
        for (Dialled each : plain) {
            assertEquals("plain", each.result());
            each.connection().close().sync();
        }
        assertEquals(noTls, dial(both, "n1").result());
    }
}
