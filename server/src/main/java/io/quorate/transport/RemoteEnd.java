package io.quorate.transport;

import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.netty.channel.Channel;
import io.quorate.adapter.tls.Identity;
import io.quorate.adapter.tls.Negotiated;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * What is known of the other end of a call's connection.
 *
 * @param address the wildcard address if the call did not come through a socket
 * @param ipAddress the address as text, without the port or an IPv6 zone
 * @param node from a verified certificate: {@code quorate://CLUSTER-NAME/node/ID}. The node need
 *     not be a member
 * @param user from a verified certificate: {@code quorate://CLUSTER-NAME/user/NAME}, or its common
 *     name with {@code --cert-names cn}; never present for a node's certificate
 * @param fingerprints see {@link Identity}; empty without a certificate
 */
public record RemoteEnd(
        InetSocketAddress address,
        String ipAddress,
        boolean isEncrypted,
        Optional<String> node,
        Optional<String> user,
        List<String> fingerprints) {

    static final Attributes.Key<RemoteEnd> KEY = Attributes.Key.create("quorate-remote-end");

    private static String ipAddress(InetSocketAddress address) {
        String text = address.getAddress().getHostAddress();
        int zone = text.indexOf('%');
        return zone < 0 ? text : text.substring(0, zone);
    }

    /** The remote end of a call. Cheap enough to look up for each call. */
    public static RemoteEnd of(ServerCall<?, ?> call) {
        return of(call.getAttributes());
    }

    public static RemoteEnd of(Attributes connection) {
        RemoteEnd known = connection.get(KEY);
        if (known != null) return known;
        SocketAddress address = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return plain(address instanceof InetSocketAddress ip ? ip : new InetSocketAddress(0));
    }

    /** Whether a call that this node has made goes over TLS. */
    public static boolean isEncrypted(ClientCall<?, ?> call) {
        RemoteEnd known = call.getAttributes().get(KEY);
        return known != null && known.isEncrypted();
    }

    public static RemoteEnd plain(InetSocketAddress address) {
        return new RemoteEnd(
                address, ipAddress(address), false, Optional.empty(), Optional.empty(), List.of());
    }

    /** The attributes that gRPC would give to the calls of a connection. */
    public static Attributes attributesOf(Channel channel, Negotiated connection) {
        var address = (InetSocketAddress) channel.remoteAddress();
        return Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, address)
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
                .set(KEY, of(address, connection))
                .build();
    }

    static RemoteEnd of(InetSocketAddress address, Negotiated connection) {
        Optional<Identity> identity = connection.identity();
        return new RemoteEnd(
                address,
                ipAddress(address),
                connection.isEncrypted(),
                identity.flatMap(Identity::node),
                identity.flatMap(Identity::user),
                identity.map(Identity::fingerprints).orElse(List.of()));
    }
}
