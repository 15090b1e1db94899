package io.quorate.client.internal.net;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.quorate.client.core.Outcome;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;

/**
 * What a client was built with.
 *
 * @param addresses the configured endpoints, host:port each
 * @param executor runs users' callbacks; if empty, the client's own threads do
 * @param isBatchingWorthwhile whether to batch the next call, given how many are outstanding
 * @param reconnected called for each connection that replaces an earlier one, to count it
 */
public record ClientSettings(
        List<String> addresses,
        IoHandlerFactory ioHandler,
        ChannelFactory<Channel> sockets,
        HostNames hostNames,
        Optional<ChannelCredentials> tls,
        Optional<Login> login,
        List<ClientInterceptor> interceptors,
        Optional<Executor> executor,
        int outstandingMax,
        IntPredicate isBatchingWorthwhile,
        CallTimer callTimer,
        Runnable reconnected) {

    /** A credential. {@code secret} is the user's password, or an API key if there is no user. */
    public record Login(Optional<String> user, String secret, Optional<Path> tokenFile) {

        /** Never shows the secret. */
        @Override
        public String toString() {
            return user.map(name -> "the password of " + name).orElse("an API key");
        }
    }

    /** Records the duration of a call. Its {@code failure} is empty if it has succeeded. */
    public interface CallTimer {
        void ended(MethodDescriptor<?, ?> method, Optional<Outcome> failure, long begunNanos);
    }

    /** A configured endpoint that is unsafe for secrets: plaintext and not local. */
    public Optional<String> exposedEndpoint() {
        return addresses.stream().filter(this::isExposed).findFirst();
    }

    /** Whether a connection to this address, host:port, leaves the machine in plain text. */
    boolean isExposed(String address) {
        return tls.isEmpty() && !EndpointAddress.parse(address).isLoopback();
    }
}
