package io.quorate.deploy.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.client.Tls;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;
import io.quorate.wire.AuthorizationHeader;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Many clients of one user on one thread. Each has its own TLS connection, without a certificate,
 * and its own token. Used by one thread.
 */
final class ClientCrowd implements AutoCloseable {

    /**
     * A slow machine causes these: a handshake that takes too long, a full queue, or a follower
     * that needs over a second to connect to its leader.
     */
    private static final Set<Status.Code> PASSING =
            EnumSet.of(
                    Status.Code.UNAVAILABLE,
                    Status.Code.RESOURCE_EXHAUSTED,
                    Status.Code.FAILED_PRECONDITION);

    private static final long RETRY_MILLIS = 500;
    private static final long DEADLINE_MINUTES = 3;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Queue<NioSocketChannel> sockets = new ConcurrentLinkedQueue<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<CompletableFuture<String>> tokens = new ArrayList<>();
    private final int size;
    private final Path ca;
    private final SignInRequest signIn;

    ClientCrowd(int size, Path ca, String user, String password) {
        this.size = size;
        this.ca = ca;
        this.signIn = SignInRequest.newBuilder().setUser(user).setPassword(password).build();
    }

    /**
     * Spreads the clients over these members, in turn. They connect with their next call, and have
     * no TLS session to resume.
     */
    void dial(List<String> members) {
        Tls tls = Tls.fromFiles(ca);
        for (int i = 0; i < size; i++) {
            channels.add(
                    NettyChannelBuilder.forTarget(
                                    members.get(i % members.size()), tls.channelCredentials())
                            .eventLoopGroup(loop)
                            .channelFactory(this::newSocket)
                            .withOption(ChannelOption.SO_LINGER, 0)
                            .directExecutor()
                            .offloadExecutor(Runnable::run)
                            .build());
        }
    }

    private NioSocketChannel newSocket() {
        var socket = new NioSocketChannel();
        sockets.add(socket);
        return socket;
    }

    /** Resets all connections beneath TLS and HTTP/2, so that neither says goodbye. */
    void cut() {
        for (NioSocketChannel socket : sockets) {
            if (socket.isOpen()) socket.pipeline().firstContext().close().syncUninterruptibly();
        }
        sockets.clear();
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }

    /** Each client puts a key of its own, all at once. The first so many sign in before. */
    CompletableFuture<Void> put(String prefix, int signingIn) {
        var start = new CompletableFuture<Void>();
        var _ = loop.submit(start::join);
        var puts = new CompletableFuture<?>[size];
        try {
            for (int i = 0; i < size; i++) {
                Channel channel = channels.get(i);
                if (i == tokens.size()) tokens.add(signIn(channel));
                else if (i < signingIn) tokens.set(i, signIn(channel));
                String key = prefix + i;
                puts[i] = tokens.get(i).thenCompose(token -> put(channel, token, key));
            }
        } finally {
            start.complete(null);
        }
        return CompletableFuture.allOf(puts);
    }

    private CompletableFuture<String> signIn(Channel channel) {
        var auth = AuthGrpc.newStub(channel).withDeadlineAfter(DEADLINE_MINUTES, MINUTES);
        var response = new CompletableFuture<SignInResponse>();
        attempt(call -> auth.signIn(signIn, call), response);
        return response.thenApply(SignInResponse::getToken);
    }

    private CompletableFuture<PutResponse> put(Channel channel, String token, String key) {
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(token));
        var kv =
                KvGrpc.newStub(
                                ClientInterceptors.intercept(
                                        channel,
                                        MetadataUtils.newAttachHeadersInterceptor(headers)))
                        .withDeadlineAfter(DEADLINE_MINUTES, MINUTES);
        var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        var response = new CompletableFuture<PutResponse>();
        attempt(call -> kv.put(request, call), response);
        return response;
    }

    private <A> void attempt(Consumer<StreamObserver<A>> call, CompletableFuture<A> result) {
        call.accept(
                new StreamObserver<>() {
                    @Override
                    public void onNext(A response) {
                        result.complete(response);
                    }

                    @Override
                    public void onError(Throwable why) {
                        if (loop.isShuttingDown()
                                || !PASSING.contains(Status.fromThrowable(why).getCode())) {
                            result.completeExceptionally(why);
                            return;
                        }
                        var _ =
                                loop.schedule(
                                        () -> attempt(call, result), RETRY_MILLIS, MILLISECONDS);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        loop.shutdownGracefully(0, 1, MINUTES).syncUninterruptibly();
    }
}
