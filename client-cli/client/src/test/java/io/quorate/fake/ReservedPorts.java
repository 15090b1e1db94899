package io.quorate.fake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports of loopback that the system gives to nobody else while this process runs. Otherwise a test
 * in another process could get the port of a killed member, and respond in its place.
 *
 * <p>A socket that is bound but does not listen keeps each port. A member can listen beside it, and
 * while none does, the system refuses connections.
 */
final class ReservedPorts {

    private static final List<Socket> KEEPERS = new ArrayList<>();

    private ReservedPorts() {}

    static synchronized int take() {
        var keeper = new Socket();
        KEEPERS.add(keeper);
        try {
            keeper.setReuseAddress(true);
            keeper.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return keeper.getLocalPort();
        } catch (IOException none) {
            throw new UncheckedIOException(none);
        }
    }
}
