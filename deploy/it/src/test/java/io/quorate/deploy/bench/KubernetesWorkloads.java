package io.quorate.deploy.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.bench.Target;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.service.ControlPlane;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * A real {@code kube-apiserver} on a store, and the loads of its clients. The API server runs
 * without its cache, so that it asks the same of each store, and each list reads the store.
 */
final class KubernetesWorkloads {

    /** How many ConfigMaps the updates go through, and each list returns. */
    private static final int OBJECTS = 500;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The namespace of the objects that are updated and listed. */
    private static final String KEPT = "namespaces/default/configmaps";

    /** The namespace of the objects that are created. */
    private static final String CREATED = "namespaces/kube-public/configmaps";

    private interface Request {
        void send() throws IOException;
    }

    private final ControlPlane plane;
    private final Executor callers = Executors.newVirtualThreadPerTaskExecutor();
    private final Executor loop =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private final String text = "x".repeat(Load.OBJECT_BYTES);
    private final AtomicLong writes = new AtomicLong();
    private final SSLSocketFactory sockets;

    /** Starts the API server, which ends with this JVM, and creates the objects that are kept. */
    KubernetesWorkloads(List<String> endpoints, Path directory) throws IOException {
        // By default the JDK keeps only five idle connections, and would shake hands again.
        System.setProperty("http.maxConnections", "256");
        plane = new ControlPlane(directory);
        plane.startApiServer(String.join(",", endpoints), false);
        Polling.retry("the API server has its namespaces", _ -> hasNamespaces());
        sockets = plane.tls().getSocketFactory();
        for (int i = 0; i < OBJECTS; i++) send(sockets, "POST", KEPT, configMap(i, 0));
    }

    private boolean hasNamespaces() {
        try {
            SSLSocketFactory trusting = plane.tls().getSocketFactory();
            for (String name : List.of("default", "kube-public"))
                send(trusting, "GET", "namespaces/" + name, "");
            return true;
        } catch (IOException notYet) {
            throw new Polling.InvalidAttemptException(notYet.toString());
        }
    }

    Target creates() {
        return target(() -> send(sockets, "POST", CREATED, configMap(writes.incrementAndGet(), 0)));
    }

    /** Each update has a new version, because the API server skips one that changes nothing. */
    Target updates() {
        return target(() -> {
            long version = writes.incrementAndGet();
            long object = version % OBJECTS;
            send(sockets, "PUT", KEPT + "/m" + object, configMap(object, version));
        });
    }

    Target lists() {
        return target(() -> {
            if (send(sockets, "GET", KEPT, "") < OBJECTS * text.length())
                throw new IOException("a list has missed objects");
        });
    }

    private String configMap(long object, long version) {
        return """
        {"metadata": {"name": "m%d"}, "data": {"version": "%d", "text": "%s"}}
        """
                .formatted(object, version, text);
    }

    /** Returns the size of the response in bytes. Throws unless the request has succeeded. */
    private int send(SSLSocketFactory trusting, String method, String path, String json)
            throws IOException {
        var url = URI.create(plane.server() + "/api/v1/" + path).toURL();
        var connection = (HttpsURLConnection) url.openConnection();
        connection.setSSLSocketFactory(trusting);
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setRequestMethod(method);
        connection.setRequestProperty("Authorization", "Bearer " + plane.token());
        connection.setRequestProperty("Accept", "application/vnd.kubernetes.protobuf");
        if (!json.isEmpty()) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.getOutputStream().write(json.getBytes(UTF_8));
        }
        if (connection.getResponseCode() >= 300)
            throw new IOException("HTTP status " + connection.getResponseCode());
        try (InputStream body = connection.getInputStream()) {
            return body.readAllBytes().length;
        }
    }

    private Target target(Request request) {
        return new Target() {
            @Override
            public void issue(long n, Completion done) {
                callers.execute(() -> {
                    try {
                        request.send();
                        loop.execute(done::succeeded);
                    } catch (IOException failed) {
                        loop.execute(() -> done.failed(failed.toString()));
                    }
                });
            }

            @Override
            public void execute(Runnable task) {
                loop.execute(task);
            }
        };
    }
}
