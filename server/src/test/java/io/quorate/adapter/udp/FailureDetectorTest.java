package io.quorate.adapter.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.TlsMode;
import io.quorate.core.NodeId;
import io.quorate.core.swim.Probe;
import io.quorate.core.swim.Swim;
import io.quorate.core.swim.SwimEffect;
import io.quorate.core.swim.SwimMessage;
import io.quorate.testkit.process.FreePorts;
import io.quorate.transport.TestEventLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The datagrams that n1 takes. The test is n2, on a real socket. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FailureDetectorTest implements FailureDetector.Host {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final SwimCodec CODEC = new SwimCodec(7);
    private static final String DROPPED = "dropped";
    private static final String ACK_ON_LINK = "answered on the link";
    private static final String ACK_BY_UDP = "answered by UDP";

    private final TestEventLoop loop = new TestEventLoop();
    private final InetSocketAddress addressOfN1 = loopback(FreePorts.take());
    private final DatagramCipher atN1 = new DatagramCipher();
    private final DatagramCipher atN2 = new DatagramCipher();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private DatagramChannel socket;
    private FailureDetector detector;

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void start(TlsMode mode) throws IOException {
        socket = DatagramChannel.open().bind(loopback(0));
        var swim = new Swim(N1, 1_000_000_000, new SplittableRandom(1));
        detector = new FailureDetector(loop.loop, Runnable::run, swim, CODEC, mode, atN1, this);
        detector.listen(addressOfN1);
        loop.run(() -> atN2.useKey(N1, atN1.issueKey(N2)));
    }

    @AfterEach
    void stop() throws IOException {
        socket.close();
        loop.close();
    }

    private static ByteBuffer ping(NodeId from) {
        return CODEC.encode(
                new SwimMessage(
                        from, N1, SwimMessage.Kind.PING, new Probe(from, N1, 1), List.of()));
    }

    private ByteBuffer sealed(NodeId from) {
        return atN2.seal(N1, ping(from)).orElseThrow();
    }

    private String send(ByteBuffer datagram) throws Exception {
        socket.send(datagram.duplicate(), addressOfN1);
        return events.take();
    }

    private ByteBuffer receive() throws IOException {
        var datagram = ByteBuffer.allocate(2_000);
        socket.receive(datagram);
        return datagram.flip();
    }

    @Test
    void aDatagramThatIsUnsealedAlteredRepeatedOrOfAnotherSenderIsDropped() throws Exception {
        start(TlsMode.ONLY);
        assertEquals(DROPPED, send(ping(N2)));
        assertEquals(DROPPED, send(sealed(new NodeId("n3"))));
        ByteBuffer genuine = sealed(N2);
        for (int at = 0; at < genuine.limit(); at++) {
            var altered = ByteBuffer.allocate(genuine.limit()).put(genuine.duplicate()).flip();
            assertEquals(DROPPED, send(altered.put(at, (byte) (altered.get(at) ^ 0x80))));
            assertEquals(DROPPED, send(genuine.slice(0, at + 1 < genuine.limit() ? at + 1 : 1)));
        }
        assertEquals(ACK_ON_LINK, send(genuine));
        assertEquals(DROPPED, send(genuine));
    }

    @Test
    void aLateDatagramCountsUnlessItLies64Behind() throws Exception {
        start(TlsMode.ONLY);
        List<ByteBuffer> all = new ArrayList<>();
        while (all.size() < 65) all.add(sealed(N2));
        assertEquals(ACK_ON_LINK, send(all.getLast()));
        assertEquals(DROPPED, send(all.get(0)));
        assertEquals(ACK_ON_LINK, send(all.get(1)));
        assertEquals(DROPPED, send(all.get(1)));
    }

    @Test
    void aKeyEndsWithItsLink() throws Exception {
        start(TlsMode.ONLY);
        loop.run(() -> atN1.revokeKey(N2));
        assertEquals(DROPPED, send(sealed(N2)));
    }

    @Test
    void aMessageOnALinkMustBeOfThatLinksNode() throws Exception {
        start(TlsMode.ONLY);
        loop.run(() -> detector.receivedOnLink(N2, ping(new NodeId("n3"))));
        loop.run(() -> detector.receivedOnLink(N2, ping(N2)));
        assertEquals(List.of(DROPPED, ACK_ON_LINK), List.copyOf(events));
    }

    @Test
    void bothSpeaksPlainTextUntilItHasAKey() throws Exception {
        start(TlsMode.BOTH);
        assertEquals(ACK_BY_UDP, send(ping(N2)));
        assertEquals(SwimMessage.Kind.ACK, CODEC.decode(receive()).orElseThrow().kind());

        loop.run(() -> atN1.useKey(N2, atN2.issueKey(N1)));
        assertEquals(ACK_BY_UDP, send(sealed(N2)));
        ByteBuffer answer = receive();
        assertTrue(CODEC.decode(answer.duplicate()).isEmpty());
        ByteBuffer opened = atN2.open(answer).orElseThrow().message();
        assertEquals(SwimMessage.Kind.ACK, CODEC.decode(opened).orElseThrow().kind());
    }

    @Override
    public Optional<InetSocketAddress> addressOf(NodeId member) {
        events.add(ACK_BY_UDP);
        return Optional.of(loopback(socket.socket().getLocalPort()));
    }

    @Override
    public void sendOnLink(NodeId member, ByteBuffer message) {
        events.add(ACK_ON_LINK);
    }

    @Override
    public List<NodeId> activePeers() {
        return List.of();
    }

    @Override
    public void livenessChanged(SwimEffect.LivenessChanged change) {
        events.add(change.toString());
    }

    @Override
    public void dropped() {
        events.add(DROPPED);
    }
}
