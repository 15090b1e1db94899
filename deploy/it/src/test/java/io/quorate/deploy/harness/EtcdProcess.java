package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real etcd of one member on loopback, and etcdctl for it. */
public final class EtcdProcess implements AutoCloseable {

    private final Path etcdctl = RequiredTools.find("etcdctl", "etcd-client");
    private final String address = "127.0.0.1:" + FreePorts.take();
    private final Process process;

    /** Returns at once. The first command waits until etcd serves. */
    public EtcdProcess(Path directory) throws IOException {
        String peer = "http://127.0.0.1:" + FreePorts.take();
        process =
                new ProcessBuilder(
                                RequiredTools.find("etcd", "etcd-server").toString(),
                                "--data-dir=" + directory.resolve("etcd"),
                                "--listen-client-urls=http://" + address,
                                "--advertise-client-urls=http://" + address,
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=default=" + peer)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("etcd.log").toFile())
                        .start();
        Orphans.watch(process);
    }

    public String address() {
        return address;
    }

    /** Runs etcdctl with these words and this standard input, and returns what it prints. */
    public String ctl(String words, String input) throws IOException {
        var command = new ArrayList<>(List.of(etcdctl.toString(), "--endpoints=" + address));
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
        process.destroyForcibly().onExit().join();
    }
}
