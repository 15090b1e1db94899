package io.quorate.adapter.udp;

import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.core.NodeId;
import io.quorate.core.swim.Swim;
import io.quorate.core.swim.SwimEffect;
import io.quorate.core.swim.SwimInput;
import io.quorate.core.swim.SwimMessage;
import io.quorate.core.swim.SwimTransport;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@link Swim} with a real clock, a timer, and two transports: UDP, and the TCP connections to
 * the peers. Owned by the event loop.
 */
public final class FailureDetector {

    /** What the detector needs of its node. Called on the loop. */
    public interface Host {

        /** The member's verified address. All datagrams to it go there, even responses. */
        Optional<InetSocketAddress> addressOf(NodeId member);

        /** Sends a message over the TCP connection to the member, if that connection is open. */
        void sendOnLink(NodeId member, ByteBuffer message);

        /** The peers that are known to be alive from recent messages other than probes. */
        List<NodeId> activePeers();

        void livenessChanged(SwimEffect.LivenessChanged change);

        /** Reports a dropped message: invalid, from another cluster, or with a false sender. */
        void dropped();
    }

    private final EventLoop loop;
    private final Executor guard;
    private final Swim swim;
    private final SwimCodec codec;
    private final Host host;
    private final TlsMode tls;
    private final DatagramCipher cipher;
    private final UdpPort port = new UdpPort(this::receivedDatagram);
    private Optional<Future<?>> alarm = Optional.empty();
    private long alarmNanos;

    /**
     * @param guard runs a task immediately, and stops the node if the task throws
     * @param tls the peer port's TLS mode; under {@code ONLY}, every datagram is encrypted
     */
    public FailureDetector(
            EventLoop loop,
            Executor guard,
            Swim swim,
            SwimCodec codec,
            TlsMode tls,
            DatagramCipher cipher,
            Host host) {
        this.tls = tls;
        this.cipher = cipher;
        this.loop = loop;
        this.guard = guard;
        this.swim = swim;
        this.codec = codec;
        this.host = host;
    }

    /** Binds the UDP port; if that fails, probes use TCP only. Do not call on the loop. */
    public void listen(InetSocketAddress address) {
        port.bind(loop, address);
    }

    /** Handles a message from a node's TCP link. The bytes are not yet validated. */
    public void receivedOnLink(NodeId sender, ByteBuffer bytes) {
        received(decode(sender, bytes), SwimTransport.LINK);
    }

    private void receivedDatagram(ByteBuffer bytes) {
        Optional<SwimMessage> message;
        if (DatagramCipher.isSealed(bytes)) {
            message =
                    cipher.open(bytes).flatMap(opened -> decode(opened.sender(), opened.message()));
        } else {
            message = tls == TlsMode.ONLY ? Optional.empty() : codec.decode(bytes);
        }
        received(message, SwimTransport.DATAGRAM);
    }

    /** Decodes a message, and drops it if its claimed sender is not the actual sender. */
    private Optional<SwimMessage> decode(NodeId sender, ByteBuffer bytes) {
        return codec.decode(bytes).filter(message -> message.from().equals(sender));
    }

    private void received(Optional<SwimMessage> message, SwimTransport transport) {
        message.ifPresentOrElse(
                valid -> step(new SwimInput.Received(valid, transport)), host::dropped);
    }

    /** Feeds one input to SWIM, and executes the resulting effects. */
    public void step(SwimInput input) {
        guard.execute(() -> {
            swim.step(System.nanoTime(), input).forEach(this::execute);
            wakeAt(swim.wakeNanos());
        });
    }

    private void execute(SwimEffect effect) {
        switch (effect) {
            case SwimEffect.Send(SwimMessage message, SwimTransport transport) -> {
                ByteBuffer bytes = codec.encode(message);
                if (transport == SwimTransport.LINK) host.sendOnLink(message.to(), bytes);
                else sendDatagram(message.to(), bytes);
            }
            case SwimEffect.LivenessChanged change -> host.livenessChanged(change);
        }
    }

    private void sendDatagram(NodeId to, ByteBuffer bytes) {
        Optional<ByteBuffer> sealed = cipher.seal(to, bytes);
        if (sealed.isEmpty() && tls == TlsMode.ONLY) host.sendOnLink(to, bytes);
        else host.addressOf(to).ifPresent(address -> port.send(address, sealed.orElse(bytes)));
    }

    private void wakeAt(long nanos) {
        if ((alarm.isPresent() && nanos == alarmNanos) || loop.isShuttingDown()) return;
        alarm.ifPresent(other -> other.cancel(false));
        alarmNanos = nanos;
        long delayNanos = nanos - System.nanoTime();
        alarm = Optional.of(loop.schedule(this::wake, delayNanos, TimeUnit.NANOSECONDS));
    }

    private void wake() {
        alarm = Optional.empty();
        step(new SwimInput.Tick(host.activePeers()));
    }
}
