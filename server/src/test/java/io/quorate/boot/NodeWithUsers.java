package io.quorate.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.Await;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.UsersGrpc;
import io.quorate.wire.Address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;

/** One whole node in plain text on loopback, with users on. Anonymous has its first role. */
public final class NodeWithUsers implements AutoCloseable {

    public static final String ROOT_PASSWORD = "first of root";

    /** What came back for an HTTP request. */
    public record Reply(int status, String head, String body) {}

    private final TestNodes nodes;
    private Channel shared;
    private String rootKey;

    public NodeWithUsers(Path directory, String... more) throws Exception {
        nodes = new TestNodes(directory, 1);
        start(more);
        var enable = EnableAuthRequest.newBuilder().setRootPassword(ROOT_PASSWORD).build();
        Await.until(
                "users are on",
                () ->
                        GrpcCalls.reason(() -> AuthGrpc.newBlockingV2Stub(shared).enable(enable))
                                == ErrorReason.ERROR_REASON_UNSPECIFIED);
        rootKey = GrpcCalls.signIn(shared, "root", ROOT_PASSWORD);
        rootKey = admin().createKey("root");
        Await.until("the HTTP port knows", () -> metric("auth_enabled") == 1);
    }

    private void start(String... more) throws Exception {
        nodes.start(1, more);
        shared = connect();
        Await.until("the node is ready", () -> get("/readyz", "").status() == 200);
    }

    public void restart(String... more) throws Exception {
        close();
        start(more);
    }

    /** A connection of its own. */
    public ManagedChannel connect() {
        return nodes.plain(nodes.clientPort(1));
    }

    public EventLoop eventLoop() {
        return nodes.eventLoop(1);
    }

    public String address() {
        return nodes.clientPort(1).toString();
    }

    public Channel anonymous() {
        return shared;
    }

    public Channel as(String secret) {
        return GrpcCalls.withSecret(shared, secret);
    }

    public String rootKey() {
        return rootKey;
    }

    private UserAdmin admin() {
        return new UserAdmin(as(rootKey));
    }

    public UsersGrpc.UsersBlockingV2Stub users() {
        return admin().users();
    }

    /** Adds a user with a role of its own name, and returns its API key. */
    public String add(String name, RoleGrant... grants) throws Exception {
        return admin().add(name, grants);
    }

    public void revokeRole(String user, String role) throws Exception {
        admin().revokeRole(user, role);
    }

    /** Sends a request as the console's page does. An empty secret is none. */
    public Socket send(String from, String line, String secret, String body) throws IOException {
        Address to = nodes.config(1).addresses().httpListen();
        var socket = new Socket(to.host(), to.port(), InetAddress.getByName(from), 0);
        String head =
                line
                        + " HTTP/1.1\r\nhost: localhost\r\norigin: http://localhost\r\nconnection:"
                        + " close\r\n"
                        + (secret.isEmpty() ? "" : "authorization: Bearer " + secret + "\r\n")
                        + "content-type: application/octet-stream\r\ncontent-length: "
                        + body.length()
                        + "\r\n\r\n";
        socket.getOutputStream().write((head + body).getBytes(UTF_8));
        return socket;
    }

    public Reply http(String from, String line, String secret, String body) throws IOException {
        try (Socket socket = send(from, line, secret, body)) {
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
            return new Reply(Integer.parseInt(parts[0].substring(9, 12)), parts[0], parts[1]);
        }
    }

    public Reply get(String path, String secret) throws IOException {
        return http("127.0.0.1", "GET " + path, secret, "");
    }

    public double metric(String series) throws IOException {
        return TestNodes.valueOf(series, get("/metrics", rootKey).body()).orElseThrow();
    }

    public double refusals(String reason) throws IOException {
        return metric("auth_refusals_total{reason=\"" + reason + "\"}");
    }

    @Override
    public void close() {
        nodes.close();
    }
}
