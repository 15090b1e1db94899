package io.quorate.deploy.service;

import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunningProgram;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Kubernetes' own API server on loopback, with the controllers of StatefulSets, Jobs and
 * PodDisruptionBudgets. It has no kubelet, so no container runs.
 */
public final class ControlPlane implements AutoCloseable {

    @SuppressWarnings("InlineFormatString")
    private static final String KUBECONFIG =
            """
            apiVersion: v1
            kind: Config
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
            users: [{name: test, user: {token: "%s"}}]
            """;

    private final Path directory;
    private final Path kubeconfig;
    private final Map<String, String> variables = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();

    private Optional<Path> storeCertificate = Optional.empty();

    public ControlPlane(Path directory) {
        this.directory = directory;
        kubeconfig = directory.resolve("kubeconfig");
        variables.putAll(Map.of("KUBECONFIG", kubeconfig.toString(), "HOME", directory.toString()));
    }

    /**
     * Returns at once.
     *
     * @param store the addresses of etcd or kvd, with commas between
     */
    void startApiServer(String store) throws IOException {
        startApiServer(store, true);
    }

    /** Without its cache, the API server hands each list and watch on to the store. */
    public void startApiServer(String store, boolean hasCache) throws IOException {
        int port = FreePorts.take();
        String server = "https://127.0.0.1:" + port;
        String token = UUID.randomUUID().toString();
        Path tokens = Files.writeString(directory.resolve("tokens"), token + ",a,a,system:masters");
        Path key = directory.resolve("accounts.key");
        SystemCommands.run(
                RequiredTools.find("openssl", "openssl").toString(),
                "genrsa",
                "-out",
                key.toString());
        Path certificate = directory.resolve("apiserver.crt");
        Files.writeString(kubeconfig, KUBECONFIG.formatted(server, certificate, token));
        variables.putAll(
                Map.of("SERVER", server, "TOKEN", token, "CURL_CA_BUNDLE", certificate.toString()));
        String scheme = storeCertificate.isPresent() ? "https://" : "http://";
        Function<String, String> file =
                name -> storeCertificate.map(its -> its.resolve(name).toString()).orElse("");
        start(
                "kube-apiserver",
                "--etcd-servers=" + scheme + store.replace(",", "," + scheme),
                "--etcd-cafile=" + file.apply("ca.crt"),
                "--etcd-certfile=" + file.apply("tls.crt"),
                "--etcd-keyfile=" + file.apply("tls.key"),
                "--watch-cache=" + hasCache,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--external-hostname=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--cert-dir=" + directory,
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-account-issuer=" + server,
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key,
                "--disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection");
    }

    /** The API server will reach its store by TLS, with the certificate in this directory. */
    void useCertificate(Path ofUser) {
        storeCertificate = Optional.of(ofUser);
    }

    /** Waits until the API server serves, and has made its first objects. */
    void awaitReady() {
        start("until kubectl get --raw /readyz && kubectl get namespace default; do sleep 1; done")
                .awaitEnd()
                .expect(0);
    }

    /** The API server must be ready. */
    void startControllers() throws IOException {
        start(
                "kube-controller-manager",
                "--kubeconfig=" + kubeconfig,
                "--controllers=statefulset,deployment,replicaset,disruption,job",
                "--leader-elect=false",
                "--secure-port=0");
    }

    private void start(String program, String... flags) throws IOException {
        List<String> command = new ArrayList<>(List.of(program(program).toString()));
        command.addAll(List.of(flags));
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(program + ".log").toFile())
                        .start();
        Orphans.watch(process);
        processes.add(process);
    }

    /**
     * Starts a script in which {@code kubectl} reaches this server, and its {@code exec} does
     * nothing. {@code curl} finds the server in {@code SERVER} and {@code TOKEN}.
     */
    RunningProgram start(String script) {
        RequiredTools.find("jq", "jq");

        String kubectl = "kubectl() { [[ $1 == exec ]] || '" + program("kubectl") + "' \"$@\"; }\n";
        return RunningProgram.start(
                "/bin/bash", variables, new byte[0], "-eo", "pipefail", "-c", kubectl + script);
    }

    /** Starts a script whose {@code kubectl} and {@code helm} work in this namespace. */
    RunningProgram startIn(String namespace, String script) {
        String kubectl = "kubectl() { '" + program("kubectl") + "' -n $HELM_NAMESPACE \"$@\"; }\n";
        return start("export HELM_NAMESPACE=" + namespace + "\n" + kubectl + script);
    }

    /** The API server must be ready. */
    ApiServerClient newClient() throws IOException {
        return new ApiServerClient(server(), token(), tls());
    }

    /** The API server's URL. */
    public String server() {
        return variables.get("SERVER");
    }

    /** The bearer token of an administrator. */
    public String token() {
        return variables.get("TOKEN");
    }

    /** Trusts the API server. Throws until that has written the file with its certificates. */
    public SSLContext tls() throws IOException {
        try (InputStream file = Files.newInputStream(Path.of(variables.get("CURL_CA_BUNDLE")))) {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(file))
                trusted.setCertificateEntry("certificate-" + trusted.size(), each);
            var trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            var tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return tls;
        } catch (GeneralSecurityException unreadable) {
            throw new IOException(unreadable);
        }
    }

    Path kubeconfig() {
        return kubeconfig;
    }

    /** Where a program of Kubernetes is expected. */
    public static Path path(String name) {
        return Path.of(System.getenv().getOrDefault("K8S_BIN", "/usr/local/bin"), name);
    }

    static Path program(String name) {
        Path path = path(name);
        RequiredTools.require(Files.isExecutable(path), name + " in K8S_BIN (.ci/run installs it)");
        return path;
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
