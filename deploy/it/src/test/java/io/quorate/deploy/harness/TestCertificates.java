package io.quorate.deploy.harness;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.quorate.client.KvClient;
import io.quorate.client.Tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The certificates of all nodes and clients of this JVM, which use mutual TLS under {@code
 * -Dquorate.tls=true}. Each one's directory is a link that is replaced at once, as in Kubernetes.
 * Thread-safe.
 */
public final class TestCertificates {

    static final String PROPERTY = "quorate.tls";

    /** For the members of the chaos tests whose clocks are years ahead. */
    private static final String DAYS = "--days=3650";

    private static final class Shared {
        static final TestCertificates INSTANCE = new TestCertificates();
    }

    private final Path root = Distribution.freshDirectory("tls-" + ProcessHandle.current().pid());
    private final Path ofClients = root.resolve("clients");
    private final List<Path> trusted = new ArrayList<>();
    private int directories;

    private TestCertificates() {
        addAuthority();
        issueToClients();
    }

    public static boolean isOn() {
        return Boolean.getBoolean(PROPERTY);
    }

    public static TestCertificates get() {
        return Shared.INSTANCE;
    }

    /** A builder of clients that fit the nodes, with TLS or without. */
    public static KvClient.Builder clientBuilder() {
        var builder = KvClient.builder();
        return isOn() ? builder.tls(Tls.fromDirectory(get().ofClients)) : builder;
    }

    /** The same for {@code kvctl}. */
    static Map<String, String> kvctlVariables() {
        return isOn() ? Map.of("KVCTL_TLS_DIR", get().ofClients.toString()) : Map.of();
    }

    /**
     * The settings of a node. Tests go on reading its metrics in plain text, and the clients'
     * certificate names root in a cluster of any name.
     */
    public static Map<String, String> kvdVariables(String directory) {
        return Map.of(
                "KVD_TLS_DIR",
                directory,
                "KVD_CLIENT_CERTS",
                "demand",
                "KVD_HTTP_TLS",
                "both",
                "KVD_CERT_NAMES",
                "cn",
                "KVD_METRICS_OPEN",
                "on");
    }

    public Path ofClients() {
        return ofClients;
    }

    /** A new CA signs from now on. What is written from now on trusts it, and the older ones. */
    public synchronized void addAuthority() {
        Path authority = root.resolve("ca-" + ++directories);
        cert("dev", authority.toString(), "unused=localhost");
        trusted.addFirst(authority);
    }

    /** What is written from now on trusts only the CA that signs. */
    public synchronized void dropOldAuthorities() {
        trusted.subList(1, trusted.size()).clear();
    }

    /** Gives a node a new certificate, for its host and for loopback. */
    public synchronized void issueToNode(Path link, String cluster, String id, String host) {
        Path authority = trusted.getFirst();
        String node = id + "=" + host + ",127.0.0.1,localhost";
        cert("node", authority.toString(), node, "--force", DAYS, "--cluster-name=" + cluster);
        publish(link, authority.resolve(id));
    }

    /** Gives the clients a new certificate. */
    public synchronized void issueToClients() {
        Path authority = trusted.getFirst();
        cert("user", authority.toString(), "root", "--force", DAYS);
        publish(ofClients, authority.resolve("root"));
    }

    /** Gives a user a new certificate, and returns its directory. */
    public synchronized Path issueToUser(String name) {
        Path authority = trusted.getFirst();
        cert("user", authority.toString(), name, "--force", DAYS);
        Path link = root.resolve("user-" + name);
        publish(link, authority.resolve(name));
        return link;
    }

    /** Writes tls.crt and tls.key without a common name, which etcd's gRPC proxy would refuse. */
    public synchronized void issueWithoutName(Path directory) {
        String command =
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2"
                        + " -subj /O=proxy"
                        + " -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth"
                        + " -CA %1$s/ca.crt -CAkey %1$s/ca.key"
                        + " -out %2$s/tls.crt -keyout %2$s/tls.key";
        SystemCommands.run(command.formatted(trusted.getFirst(), directory).split(" "));
    }

    /** Writes the trusted CAs to a directory, whose certificate stays. */
    public synchronized void updateTrust(Path link) {
        publish(link, link);
    }

    private void publish(Path link, Path pair) {
        try {
            Path version = Files.createDirectory(root.resolve("version-" + ++directories));
            for (String name : List.of("tls.crt", "tls.key")) {
                Files.copy(pair.resolve(name), version.resolve(name));
            }
            var bundle = new StringBuilder();
            for (Path each : trusted) bundle.append(Files.readString(each.resolve("ca.crt")));
            Files.writeString(version.resolve("ca.crt"), bundle);
            Path next = link.resolveSibling(link.getFileName() + ".next");
            Files.move(Files.createSymbolicLink(next, version), link, ATOMIC_MOVE);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** The directory behind a link, for a container: its user is not the owner of the files. */
    public static Path readableByAll(Path link) {
        try {
            Path directory = link.toRealPath();
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            for (String name : List.of("ca.crt", "tls.crt", "tls.key")) {
                Files.setPosixFilePermissions(
                        directory.resolve(name), PosixFilePermissions.fromString("rw-r--r--"));
            }
            return directory;
        } catch (IOException cannotChange) {
            throw new UncheckedIOException(cannotChange);
        }
    }

    /** Runs {@code kvctl cert}, which must succeed. */
    public static void cert(String... arguments) {
        List<String> words = new ArrayList<>(List.of("cert"));
        words.addAll(List.of(arguments));
        InProcessKvctl.withExactly(Map.of(), words.toArray(String[]::new)).expect(0);
    }
}
