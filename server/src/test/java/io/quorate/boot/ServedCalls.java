package io.quorate.boot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.http.EtcdJsonRoutes;
import io.quorate.wire.Address;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Every call that a node serves, by gRPC and by HTTP. The lists come from the node, its code and
 * its OpenAPI file, so a new call is among them. Thread-safe.
 */
public final class ServedCalls implements AutoCloseable {

    public static final String TIMED_OUT = "DEADLINE_EXCEEDED";

    private static final Path PAGES = Path.of("src/main/java/io/quorate/adapter/http");
    private static final Pattern PAGE = Pattern.compile("\"(/[a-z/-]*)\"");
    private static final Pattern BASE64 = Pattern.compile("\"([A-Za-z0-9+/_-]{8,})=*\"");

    /** The calls that go on until they are cancelled. Only their first response is read. */
    private static final Pattern ENDLESS = Pattern.compile("(?i)/(watch|observe)\\b");

    /**
     * Where a call goes, and what it says.
     *
     * @param name that of each keyspace, user and role in the request
     * @param headers gRPC's headers, besides the credential
     * @param timeout after which the call ends with what it has got
     */
    public record Target(
            Ports ports,
            String secret,
            String name,
            Map<String, String> headers,
            Duration timeout) {

        public Target(Ports ports, String secret, String name, Map<String, String> headers) {
            this(ports, secret, name, headers, Duration.ofMinutes(1));
        }

        public Target within(Duration shorter) {
            return new Target(ports, secret, name, headers, shorter);
        }
    }

    /** A port for clients, with a connection to it, and the node's HTTP port. */
    public record Ports(Address clients, Channel channel, Address pages) {}

    /**
     * @param code gRPC's code or HTTP's status
     * @param text all that came back: headers, responses, error and trailers
     */
    public record Reply(String code, String text) {}

    public interface Sender {
        Reply send(Target target) throws Exception;
    }

    /**
     * @param takesName whether the request names a keyspace, a user or a role
     */
    public record Call(String name, boolean takesName, Sender sender) {}

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();
    private final List<Call> all = new ArrayList<>();

    public ServedCalls(Channel node) throws Exception {
        addGrpc(node);
        addEtcdJson();
        addKeyRoutes();
        addPages();
    }

    public List<Call> all() {
        return all;
    }

    private void addGrpc(Channel node) throws Exception {
        var list = ServerReflectionRequest.newBuilder().setListServices("*").build();
        var reflection = ServerReflectionGrpc.getServerReflectionInfoMethod();
        var services = GrpcCalls.send(node, reflection, list, CallOptions.DEFAULT).read();
        for (var service : services.getListServicesResponse().getServiceList()) {
            for (MethodDescriptor<?, ?> method : descriptor(service.getName()).getMethods())
                all.add(
                        new Call(
                                method.getFullMethodName(),
                                takesName(method),
                                target -> grpc(method, target)));
        }
    }

    private static boolean takesName(MethodDescriptor<?, ?> method) {
        return !ValidRequests.of(method, "a").equals(ValidRequests.of(method, "b"));
    }

    private static ServiceDescriptor descriptor(String service) throws Exception {
        String generated =
                service.matches("(quorate|grpc)\\..*")
                        ? "io." + service
                        : "io.quorate.etcd" + service.substring(service.indexOf('.'));
        return (ServiceDescriptor)
                Class.forName(generated + "Grpc").getMethod("getServiceDescriptor").invoke(null);
    }

    private void addEtcdJson() {
        EtcdJsonRoutes.all()
                .forEach((path, method) ->
                        addHttp(
                                "POST",
                                "/v3/" + path,
                                takesName(method),
                                target -> json(method, target)));
        for (String path : List.of("/health", "/version")) addHttp("GET", path, false, _ -> "");
    }

    private static String json(MethodDescriptor<?, ?> method, Target target)
            throws InvalidProtocolBufferException {
        Message request = ValidRequests.of(method, target.name());
        return JsonFormat.printer().preservingProtoFieldNames().print(request);
    }

    private void addKeyRoutes() throws IOException {
        String path = "";
        for (String line : Files.readAllLines(Path.of("../docs/users/openapi.yaml"))) {
            if (line.matches("  /.*:")) path = line.substring(2, line.length() - 1);
            if (line.matches("    (get|put|post|delete):")) {
                String verb = line.substring(4, line.length() - 1);
                addHttp(verb.toUpperCase(Locale.ROOT), path, true, _ -> "");
            }
        }
    }

    private interface Body {
        String of(Target target) throws IOException;
    }

    private void addHttp(String verb, String path, boolean takesName, Body body) {
        Sender sender =
                target -> {
                    String filled =
                            path.replace("{keyspace}", target.name()).replace("{key}", "key");
                    return http(target.ports().clients(), verb, filled, body.of(target), target);
                };
        all.add(new Call(verb + " " + path, takesName, sender));
    }

    /** The probes, the metrics and the console. */
    private void addPages() throws IOException {
        var paths = new TreeSet<String>();
        for (String file : List.of("HttpRouter.java", "ConsoleRoutes.java"))
            PAGE.matcher(Files.readString(PAGES.resolve(file)))
                    .results()
                    .forEach(found -> paths.add(found.group(1)));
        for (String path : paths) {
            String verb = path.matches(".*/(sign-in|put|delete)") ? "POST" : "GET";
            all.add(
                    new Call(
                            verb + " " + path,
                            path.startsWith("/console/"),
                            target -> page(verb, path, target)));
        }
    }

    private Reply page(String verb, String path, Target target) throws Exception {
        String query = "?key=a2V5&keyspace=" + target.name();
        String form =
                "user=" + target.name() + "&password=" + ValidRequests.PASSWORD.replace(' ', '+');
        String body = verb.equals("POST") ? form : "";
        return http(target.ports().pages(), verb, path + query, body, target);
    }

    private static Reply grpc(MethodDescriptor<?, ?> method, Target target) throws Exception {
        var headers = new AtomicReference<Metadata>();
        var trailers = new AtomicReference<Metadata>();
        Channel channel = GrpcCalls.withSecret(target.ports().channel(), target.secret());
        for (var header : target.headers().entrySet())
            channel = GrpcCalls.with(channel, header.getKey(), header.getValue());
        channel =
                ClientInterceptors.intercept(
                        channel, MetadataUtils.newCaptureMetadataInterceptor(headers, trailers));
        var text = new StringBuilder();
        String code = "OK";
        try {
            var call =
                    GrpcCalls.send(
                            channel,
                            method,
                            ValidRequests.of(method, target.name()),
                            CallOptions.DEFAULT.withDeadlineAfter(target.timeout()));
            boolean isEndless = ENDLESS.matcher(method.getFullMethodName()).find();
            while ((text.isEmpty() || !isEndless) && call.hasNext())
                text.append(call.read() + "\n");
            if (isEndless) call.cancel("the test has its response", null);
        } catch (StatusException refused) {
            code = refused.getStatus().getCode().name();
            text.append(refused.getMessage());
        }
        return new Reply(code, text + textOf(headers.get()) + textOf(trailers.get()));
    }

    private static String textOf(Metadata metadata) {
        if (metadata == null) return "";
        var text = new StringBuilder();
        for (String name : new TreeSet<>(metadata.keys())) {
            text.append("\n" + name + ":");
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX))
                metadata.getAll(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER))
                        .forEach(value -> text.append(new String(value, ISO_8859_1)));
            else
                metadata.getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
                        .forEach(text::append);
        }
        return text.toString();
    }

    private Reply http(Address to, String verb, String path, String body, Target target)
            throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://" + to + path))
                        .method(verb, BodyPublishers.ofString(body))
                        .timeout(target.timeout())
                        .header("authorization", "Bearer " + target.secret())
                        .header("content-type", "application/octet-stream");
        if (path.startsWith("/console")) request.header("origin", "http://" + to);
        if (path.startsWith("/v3") || path.equals("/health"))
            target.headers().forEach((name, its) -> request.header("grpc-metadata-" + name, its));
        try {
            return read(path, http.send(request.build(), BodyHandlers.ofInputStream()));
        } catch (IOException | UncheckedIOException failed) {
            // If the timeout ends a response whose headers have arrived, it is only the cause.
            for (Throwable cause = failed; cause != null; cause = cause.getCause())
                if (cause instanceof HttpTimeoutException) return new Reply(TIMED_OUT, "");
            throw failed;
        }
    }

    private static Reply read(String path, HttpResponse<InputStream> response) throws IOException {
        try (var lines = new BufferedReader(new InputStreamReader(response.body(), ISO_8859_1))) {
            boolean isEndless = ENDLESS.matcher(path).find() && response.statusCode() == 200;
            String text = isEndless ? lines.readLine() : String.join("\n", lines.lines().toList());
            return new Reply("" + response.statusCode(), decoded(text) + response.headers().map());
        }
    }

    /** JSON, and what its strings say if they are base64. */
    private static String decoded(String json) {
        var text = new StringBuilder(json);
        for (Matcher string = BASE64.matcher(json); string.find(); ) {
            String plain = string.group(1).replace('-', '+').replace('_', '/');
            if (plain.length() % 4 != 1)
                text.append(new String(Base64.getDecoder().decode(plain), ISO_8859_1));
        }
        return text.toString();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
