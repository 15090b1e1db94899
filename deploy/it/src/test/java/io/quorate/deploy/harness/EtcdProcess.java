package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.NodeProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real etcd of one member on loopback, and etcdctl for it. */
public final class EtcdProcess implements AutoCloseable {

    private final Path etcdctl = RequiredTools.find("etcdctl", "etcd-client");
    private final String address = "127.0.0.1:" + FreePorts.take();
    private final String url;
    private final List<String> ctlFlags;
    private final List<String> command;
    private final NodeProcess process;

    /** Returns at once. The first command waits until etcd serves. */
    public EtcdProcess(Path directory) {
        this(directory, "http", List.of(), List.of());
    }

    /** One that demands a client's certificate. Each side has a directory of {@code kvctl cert}. */
    public static EtcdProcess withTls(Path directory, Path ofEtcd, Path ofEtcdctl) {
        return new EtcdProcess(
                directory,
                "https",
                List.of(
                        "--cert-file=" + ofEtcd.resolve("tls.crt"),
                        "--key-file=" + ofEtcd.resolve("tls.key"),
                        "--trusted-ca-file=" + ofEtcd.resolve("ca.crt"),
                        "--client-cert-auth"),
                List.of(
                        "--cert=" + ofEtcdctl.resolve("tls.crt"),
                        "--key=" + ofEtcdctl.resolve("tls.key"),
                        "--cacert=" + ofEtcdctl.resolve("ca.crt")));
    }

    private EtcdProcess(Path directory, String scheme, List<String> flags, List<String> ctlFlags) {
        this.ctlFlags = ctlFlags;
        url = scheme + "://" + address;
        String peer = "http://127.0.0.1:" + FreePorts.take();
        command =
                new ArrayList<>(
                        List.of(
                                RequiredTools.find("etcd", "etcd-server").toString(),
                                "--data-dir=" + directory.resolve("etcd-data"),
                                "--listen-client-urls=" + url,
                                "--advertise-client-urls=" + url,
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=default=" + peer));
        command.addAll(flags);
        process = new NodeProcess("etcd", address, directory.resolve("etcd.log"));
        process.start(command);
    }

    public void kill() {
        process.killAndWait();
    }

    /** Starts it again after {@link #kill}, with its data. Returns at once. */
    public void restart() {
        process.start(command);
    }

    public String address() {
        return address;
    }

    /** Runs etcdctl with these words and this standard input, and returns what it prints. */
    public String ctl(String words, String input) throws IOException {
        var command = new ArrayList<>(List.of(etcdctl.toString(), "--endpoints=" + url));
        command.addAll(ctlFlags);
        command.addAll(List.of(("--dial-timeout=60s --command-timeout=60s " + words).split(" ")));
        Process ctl =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (var in = ctl.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String printed = new String(ctl.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, ctl.onExit().join().exitValue(), words);
        return printed;
    }

    /** Grants a lease of an hour, and returns its id. */
    public String lease() throws IOException {
        return ctl("lease grant 3600", "").split(" ", -1)[1];
    }

    @Override
    public void close() {
        kill();
    }
}
